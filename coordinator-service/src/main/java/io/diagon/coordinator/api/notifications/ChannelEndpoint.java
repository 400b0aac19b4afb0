package io.diagon.coordinator.api.notifications;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.notifications.AwsChannels;
import io.diagon.coordinator.core.notifications.Channel;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.core.notifications.Notifier;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.jobs.Notification;
import io.diagon.settings.AlertingSettings;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _plugins/_notifications}: stores, lists and tests channels. */
@Component
final class ChannelEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final String PATH = "/_plugins/_notifications";
    private static final String CONFIGS = PATH + "/configs";

    private final Channels channels;
    private final Notifier notifier;
    private final AwsChannels aws;
    private final IndexCommands commands;

    ChannelEndpoint(Channels channels, Notifier notifier, AwsChannels aws, IndexCommands commands) {
        this.aws = aws;
        this.channels = channels;
        this.notifier = notifier;
        this.commands = commands;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(new ResourceType(Channels.KIND, Action.UPDATE_CHANNEL, true));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(CONFIGS, Action.CREATE_CHANNEL, this::create);
        routes.put(CONFIGS + "/{id}", Action.UPDATE_CHANNEL, this::update);
        routes.get(CONFIGS, Action.GET_CHANNEL, this::list, ChannelFilter.ALL);
        routes.get(
                CONFIGS + "/{id}",
                Action.GET_CHANNEL,
                request -> configs(0, 1, List.of(channels.get(request.variable("id"), request.access()))));
        routes.delete(
                CONFIGS,
                Action.DELETE_CHANNEL,
                request -> delete(ChannelFilter.ids(request), request),
                ChannelFilter.IDS);
        routes.delete(
                CONFIGS + "/{id}", Action.DELETE_CHANNEL, request -> delete(List.of(request.variable("id")), request));
        routes.get(PATH + "/channels", Action.LIST_CHANNELS, this::listReceivers);
        routes.get(PATH + "/features", Action.CHANNEL_TYPES, _ -> features());
        routes.getOrPost(PATH + "/feature/test/{id}", Action.TEST_CHANNEL, this::test);
    }

    private RestResponse create(RestRequest request) {
        Json body = request.json();
        body.allowOnly("request", "config_id", "config", "id", "name"); // OpenSearch's manual sends the last two
        String id = body.textOr("config_id", body.textOr("id", UUID.randomUUID().toString()));
        ResourceType.checkId(id, "config_id");
        request.access()
                .checkBackendRoles(
                        AlertingSettings.FILTERS_CHANNELS.in(commands.state().settings()));
        long now = System.currentTimeMillis();
        return put(
                new Channels.Stored(
                        id,
                        0,
                        now,
                        now,
                        request.access().user().backendRoles(),
                        Channel.parse(body.required("config"))),
                request);
    }

    private RestResponse update(RestRequest request) {
        Json body = request.json();
        body.allowOnly("request", "config_id", "config", "id", "name");
        Channels.Stored old = channels.get(request.variable("id"), request.access());
        Channel channel = Channel.parse(body.required("config"));
        if (channel.type() != old.channel().type()) {
            throw new SearchException(ErrorCode.VERSION_CONFLICT, "Config type cannot be changed after creation");
        }
        return put(
                new Channels.Stored(
                        old.id(),
                        old.revision(),
                        old.createdMillis(),
                        System.currentTimeMillis(),
                        old.backendRoles(),
                        channel),
                request);
    }

    private RestResponse put(Channels.Stored next, RestRequest request) {
        List<String> used = next.channel().usedIds();
        for (int i = 0; i < used.size(); i++) {
            Channel.Type type =
                    channels.get(used.get(i), request.access()).channel().type();
            if (i == 0 ? !type.isAccount() : type != Channel.Type.EMAIL_GROUP) {
                throw SearchException.invalid(
                        "[email] needs " + (i == 0 ? "an account" : "an [email_group]") + " at [" + used.get(i) + "]");
            }
        }
        aws.check(next.channel());
        channels.put(next);
        return RestResponse.object(json -> json.writeStringProperty("config_id", next.id()));
    }

    private RestResponse delete(List<String> ids, RestRequest request) {
        if (ids.isEmpty()) {
            throw SearchException.invalid("[config_id] or [config_id_list] is required");
        }
        List<Channels.Stored> found =
                ids.stream().map(id -> channels.get(id, request.access())).toList();
        found.forEach(channels::delete);
        return RestResponse.object(json -> JsonMembers.writeObject(
                json, "delete_response_list", () -> ids.forEach(id -> json.writeStringProperty(id, "OK"))));
    }

    private RestResponse list(RestRequest request) {
        ChannelFilter.ids(request).forEach(id -> channels.get(id, request.access()));
        List<Channels.Stored> all = ChannelFilter.select(request, channels.visibleTo(request.access()));
        return configs(ChannelFilter.from(request), all.size(), ChannelFilter.page(request, all));
    }

    private static RestResponse configs(int from, int total, List<Channels.Stored> page) {
        return RestResponse.object(json -> {
            writeTotal(from, total, json);
            JsonMembers.writeObjects(json, "config_list", page, stored -> {
                json.writeStringProperty("config_id", stored.id())
                        .writeNumberProperty("last_updated_time_ms", stored.updatedMillis())
                        .writeNumberProperty("created_time_ms", stored.createdMillis());
                stored.channel().toJson().writeTo(json.writeName("config"));
            });
        });
    }

    /** Shows no addresses, so its permission suits the authors of monitors. */
    private RestResponse listReceivers(RestRequest request) {
        List<Channels.Stored> all = channels.visibleTo(request.access()).stream()
                .filter(stored -> stored.channel().type().isReceiver())
                .toList();
        return RestResponse.object(json -> {
            writeTotal(0, all.size(), json);
            JsonMembers.writeObjects(
                    json,
                    "channel_list",
                    all,
                    stored -> json.writeStringProperty("config_id", stored.id())
                            .writeStringProperty("name", stored.channel().name())
                            .writeStringProperty("description", stored.channel().description())
                            .writeStringProperty(
                                    "config_type", stored.channel().type().label())
                            .writeBooleanProperty("is_enabled", stored.channel().isEnabled()));
        });
    }

    private static void writeTotal(int from, int total, JsonGenerator json) {
        json.writeNumberProperty("start_index", from)
                .writeNumberProperty("total_hits", total)
                .writeStringProperty("total_hit_relation", "eq");
    }

    /** Typed clients fail on a type that OpenSearch lacks, so Alertmanager is a feature. */
    private static RestResponse features() {
        return RestResponse.object(json -> {
            JsonMembers.writeTexts(
                    json,
                    "allowed_config_type_list",
                    Stream.of(Channel.Type.values())
                            .filter(type -> type != Channel.Type.ALERTMANAGER)
                            .map(Channel.Type::label)
                            .toList());
            JsonMembers.writeObject(
                    json, "plugin_features", () -> json.writeStringProperty(Channel.Type.ALERTMANAGER.label(), "true"));
        });
    }

    private RestResponse test(RestRequest request) {
        Channels.Stored stored = channels.get(request.variable("id"), request.access());
        String title = "Test Message Title-" + stored.id();
        String text = "Test message content body for config id " + stored.id();
        // A webhook gets only the text, and mostly wants JSON.
        boolean wantsJson = stored.channel().type() == Channel.Type.WEBHOOK;
        Notification message = Notification.newBuilder()
                .setTitle(title)
                .setText(wantsJson ? Json.of(text).under("text").asTextOrJson() : text)
                .build();
        int status = notifier.send(stored.id(), message, UUID.randomUUID().toString());
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("event_source")
                    .writeStringProperty("title", title)
                    .writeStringProperty("reference_id", stored.id())
                    .writeStringProperty("severity", "info");
            JsonMembers.writeTexts(json, "tags", List.of());
            json.writeEndObject();
            JsonMembers.writeObjects(
                    json,
                    "status_list",
                    List.of(stored),
                    _ -> json.writeStringProperty("config_id", stored.id())
                            .writeStringProperty(
                                    "config_type", stored.channel().type().label())
                            .writeStringProperty("config_name", stored.channel().name())
                            .writeObjectPropertyStart("delivery_status")
                            .writeStringProperty("status_code", Integer.toString(status))
                            .writeStringProperty(
                                    "status_text", status == Notifier.MUTED ? "The channel is muted" : "Success")
                            .writeEndObject());
        });
    }
}
