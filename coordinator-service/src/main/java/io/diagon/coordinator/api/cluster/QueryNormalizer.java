package io.diagon.coordinator.api.cluster;

import io.diagon.dsl.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes queries without the short forms of term-level and {@code bool} queries, as OpenSearch returns them. Other
 * queries stay as the user wrote them.
 */
final class QueryNormalizer {
    private static final Set<String> TERM_LEVEL = Set.of("term", "prefix", "wildcard", "regexp", "fuzzy");
    private static final Set<String> CLAUSES = Set.of("must", "filter", "should", "must_not");

    private QueryNormalizer() {}

    static Json normalize(Json query) {
        Map<String, Json> members = new LinkedHashMap<>();
        query.members().forEach((type, body) -> {
            if (type.equals("bool")) {
                members.put(type, bool(body));
            } else if (TERM_LEVEL.contains(type)) {
                members.put(type, termLevel(body));
            } else {
                members.put(type, body);
            }
        });
        return Json.object(members);
    }

    static Json anyOf(List<Json> queries) {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("should", Json.array(queries));
        return withDefaults(members).under("bool");
    }

    private static Json bool(Json body) {
        Map<String, Json> members = new LinkedHashMap<>();
        body.members()
                .forEach((key, value) -> members.put(
                        key,
                        CLAUSES.contains(key)
                                ? Json.array(value.asList().stream()
                                        .map(QueryNormalizer::normalize)
                                        .toList())
                                : value));
        return withDefaults(members);
    }

    private static Json withDefaults(Map<String, Json> members) {
        members.putIfAbsent("adjust_pure_negative", Json.of(true));
        members.putIfAbsent("boost", Json.scalar(Json.Kind.DECIMAL, "1.0"));
        return Json.object(members);
    }

    private static Json termLevel(Json body) {
        Map<String, Json> fields = new LinkedHashMap<>();
        body.members().forEach((field, value) -> {
            Map<String, Json> options = new LinkedHashMap<>(value.members());
            if (!value.isObject()) {
                options.put("value", value);
            }
            options.putIfAbsent("boost", Json.scalar(Json.Kind.DECIMAL, "1.0"));
            fields.put(field, Json.object(options));
        });
        return Json.object(fields);
    }
}
