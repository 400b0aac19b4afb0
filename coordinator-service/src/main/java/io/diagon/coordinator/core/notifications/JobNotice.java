package io.diagon.coordinator.core.notifications;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.Notification;
import io.diagon.protocol.script.Script;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The {@code error_notification} of an index policy, a transform or a rollup, or the action {@code notification}.
 *
 * @param channel the id of a stored channel, or a name for the destination
 * @param destination the configuration of a channel that the job defines itself; empty: none
 */
public record JobNotice(String channel, ByteString destination, Script template) {
    /** As in OpenSearch, the URL of a destination is checked only when a message is sent. */
    public static JobNotice parse(Json json) {
        json.allowOnly("notification", "channel", "destination", "message_template");
        Script template = ScriptParser.template(json.required("message_template"));
        if (json.find("channel").isPresent() == json.find("destination").isPresent()) {
            throw json.invalid("a notification needs either [channel] or [destination]");
        }
        return json.find("channel")
                .map(channel -> new JobNotice(channelId(channel), ByteString.EMPTY, template))
                .orElseGet(() -> new JobNotice(
                        "destination", config(json.required("destination")).toBytes(), template));
    }

    /** Reads an object with an {@code id}. */
    public static String channelId(Json channel) {
        channel.allowOnly("channel", "id");
        return Channels.reference(channel.required("id"), "channel.id");
    }

    private static Json config(Json given) {
        Json destination = given.without(List.of("last_update_time"));
        destination.allowOnly("destination", "slack", "chime", "custom_webhook");
        if (destination.members().size() != 1) {
            throw destination.invalid("[destination] has one of [slack, chime, custom_webhook]");
        }
        String type = destination.members().keySet().iterator().next();
        Json details = destination.required(type);
        if (type.equals("custom_webhook")) {
            details.allowOnly(type, "url", "scheme", "host", "port", "path", "query_params", "header_params");
            details = Json.of(details.textOr("url", "").isEmpty() ? url(details) : details.textOr("url", ""))
                    .under("url")
                    .with("header_params", details.find("header_params").orElse(null));
            type = Channel.Type.WEBHOOK.label();
        } else {
            details.allowOnly(type, "url");
            details.required("url");
        }
        return details.under(type).with("config_type", Json.of(type)).with("name", Json.of(type));
    }

    private static String url(Json parts) {
        int port = parts.find("port").map(Json::asInt).orElse(-1);
        String query = parts.at("query_params").members().entrySet().stream()
                .map(each -> URLEncoder.encode(each.getKey(), StandardCharsets.UTF_8)
                        + "="
                        + URLEncoder.encode(each.getValue().asText(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return parts.textOr("scheme", "https") + "://" + parts.required("host").asText() + (port < 0 ? "" : ":" + port)
                + "/" + parts.textOr("path", "").replaceFirst("^/", "") + (query.isEmpty() ? "" : "?" + query);
    }

    /**
     * Renders the message.
     *
     * @param attempt a repeat has the same one, and so the same key
     */
    public Delivery about(String subject, String attempt, String title, Map<String, ?> ctx, ClusterState state) {
        return Delivery.newBuilder()
                .setKey(UUID.nameUUIDFromBytes((subject + '/' + attempt).getBytes(StandardCharsets.UTF_8))
                        .toString())
                .setChannel(channel)
                .setSubject(subject)
                .setNotification(Notification.newBuilder()
                        .setTitle(title)
                        .setText(Template.of(template, state).render(Map.of("ctx", ctx)::get))
                        .setDestination(destination))
                .build();
    }
}
