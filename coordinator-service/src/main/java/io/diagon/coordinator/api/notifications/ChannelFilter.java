package io.diagon.coordinator.api.notifications;

import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Filters, sorts and pages the list of configurations by its URL parameters. */
final class ChannelFilter {
    private static final Parameter<String> ID = Parameter.text("config_id");
    private static final Parameter<List<String>> ID_LIST = Parameter.list("config_id_list");
    private static final Parameter<Integer> FROM = Parameter.integer("from_index");
    private static final Parameter<Integer> SIZE = Parameter.integer("max_items");
    private static final Parameter<String> SORT_FIELD = Parameter.text("sort_field");
    private static final Parameter<String> SORT_ORDER = Parameter.text("sort_order");
    /** It searches all texts. */
    private static final Parameter<String> QUERY = Parameter.text("query");

    /** A value must equal one of the listed ones. */
    private static final List<Parameter<List<String>>> KEYWORDS = Stream.of(
                    "config_type",
                    "is_enabled",
                    "email.email_account_id",
                    "email.email_group_id_list",
                    "smtp_account.method")
            .map(Parameter::list)
            .toList();

    /** A value must contain the text, in any case. */
    private static final List<Parameter<String>> TEXTS = Stream.of(
                    "name",
                    "description",
                    "slack.url",
                    "chime.url",
                    "microsoft_teams.url",
                    "webhook.url",
                    "email.recipient_list.recipient",
                    "email_group.recipient_list.recipient",
                    "smtp_account.host",
                    "smtp_account.from_address")
            .map(Parameter::text)
            .toList();

    static final ParameterSet IDS = ParameterSet.of(ID, ID_LIST);
    static final ParameterSet ALL =
            ParameterSet.of(Stream.of(List.of(IDS, FROM, SIZE, SORT_FIELD, SORT_ORDER, QUERY), KEYWORDS, TEXTS)
                    .flatMap(List::stream)
                    .toArray(ParameterSet[]::new));

    private ChannelFilter() {}

    static List<String> ids(RestRequest request) {
        return Stream.concat(request.find(ID).stream(), request.list(ID_LIST).stream())
                .distinct()
                .toList();
    }

    static List<Channels.Stored> select(RestRequest request, List<Channels.Stored> all) {
        List<String> ids = ids(request);
        List<Predicate<Json>> conditions = new ArrayList<>();
        KEYWORDS.forEach(field -> request.find(field)
                .ifPresent(
                        wanted -> conditions.add(config -> texts(config, field).anyMatch(wanted::contains))));
        TEXTS.forEach(field ->
                request.find(field).ifPresent(part -> conditions.add(config -> contains(config, field, part))));
        request.find(QUERY)
                .ifPresent(part ->
                        conditions.add(config -> TEXTS.stream().anyMatch(field -> contains(config, field, part))));
        Comparator<Channels.Stored> order = order(request.get(SORT_FIELD, "last_updated_time_ms"));
        return all.stream()
                .filter(stored -> ids.isEmpty() || ids.contains(stored.id()))
                .filter(stored -> conditions.stream()
                        .allMatch(condition -> condition.test(stored.channel().toJson())))
                .sorted(request.get(SORT_ORDER, "asc").equalsIgnoreCase("desc") ? order.reversed() : order)
                .toList();
    }

    private static Comparator<Channels.Stored> order(String name) {
        return switch (name) {
            case "last_updated_time_ms" -> Comparator.comparingLong(Channels.Stored::updatedMillis);
            case "created_time_ms" -> Comparator.comparingLong(Channels.Stored::createdMillis);
            default -> {
                Parameter<?> field = Stream.<Parameter<?>>concat(KEYWORDS.stream(), TEXTS.stream())
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> SearchException.invalid("can not sort by [" + name + "]"));
                yield Comparator.comparing(stored ->
                        texts(stored.channel().toJson(), field).findFirst().orElse(""));
            }
        };
    }

    private static boolean contains(Json config, Parameter<?> field, String part) {
        return texts(config, field).anyMatch(text -> LowerCase.of(text).contains(LowerCase.of(part)));
    }

    private static Stream<String> texts(Json config, Parameter<?> field) {
        return config.valuesAt(field.name()).stream().map(Json::text);
    }

    static int from(RestRequest request) {
        return Math.max(0, request.get(FROM, 0));
    }

    static List<Channels.Stored> page(RestRequest request, List<Channels.Stored> selected) {
        return selected.stream()
                .skip(from(request))
                .limit(Math.max(0, request.get(SIZE, 100)))
                .toList();
    }
}
