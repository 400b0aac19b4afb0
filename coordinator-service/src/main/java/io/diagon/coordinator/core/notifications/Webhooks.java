package io.diagon.coordinator.core.notifications;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Notification;
import io.diagon.script.runtime.JsonMaps;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.resolver.NoopAddressResolverGroup;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.LoopResources;

/** Sends messages by HTTP. It follows no redirect and reads no response body, so a user learns only the status. */
record Webhooks(LoopResources loops) {
    /** Alertmanager's path, if the URL has none. */
    private static final String ALERTS_PATH = "/api/v2/alerts";

    private static final Set<Integer> MALFORMED = Set.of(400, 413, 422);

    /** Returns the status of an accepted message. */
    int send(Channel channel, Notification message, String key, DeniedHosts hosts) throws IOException {
        ByteString body = body(channel.type(), message);
        List<InetAddress> addresses = hosts.resolve(channel.url().getHost());
        for (int i = 0; ; i++) {
            try {
                int status = post(channel, addresses.get(i), body, key);
                if (status / 100 != 2) {
                    String reason = "the receiver has answered with status [" + status + "]";
                    throw MALFORMED.contains(status)
                            ? new SearchException(ErrorCode.VALIDATION, reason)
                            : Notifier.failed(reason);
                }
                return status;
            } catch (ConnectException refused) {
                if (i == addresses.size() - 1) {
                    throw refused;
                }
            }
        }
    }

    /** @param address has the name of the host, which TLS verifies and the request sends */
    private int post(Channel channel, InetAddress address, ByteString body, String key) throws IOException {
        RequestScope.current().requireWorker();
        URL url = channel.url();
        boolean isSecure = url.getProtocol().equals("https");
        int port = url.getPort() >= 0 ? url.getPort() : url.getDefaultPort();
        String path = url.getPath().length() > 1
                ? url.getPath()
                : channel.type() == Channel.Type.ALERTMANAGER ? ALERTS_PATH : "/";
        HttpClient client = HttpClient.newConnection()
                .runOn(loops)
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .remoteAddress(() -> new InetSocketAddress(address, port))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Notifier.CONNECT_TIME.toMillis())
                .disableRetry(true)
                .headers(headers -> {
                    headers.set("Content-Type", "application/json").set("Idempotency-Key", key);
                    if (url.getUserInfo() != null) {
                        byte[] login = URLDecoder.decode(url.getUserInfo().replace("+", "%2B"), StandardCharsets.UTF_8)
                                .getBytes(StandardCharsets.UTF_8);
                        headers.set(
                                "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
                    }
                    channel.headers().forEach(headers::set);
                });
        try {
            return Objects.requireNonNull((isSecure ? client.secure() : client)
                    .request(HttpMethod.valueOf(channel.details().textOr("method", "POST")))
                    .uri(url.getQuery() == null ? path : path + "?" + url.getQuery())
                    .send(Mono.fromSupplier(() -> Unpooled.wrappedBuffer(body.asReadOnlyByteBuffer())))
                    .response((response, _) -> Mono.just(response.status().code()))
                    .timeout(Notifier.SEND_TIME)
                    .blockFirst());
        } catch (RuntimeException failure) {
            throw Exceptions.unwrap(failure) instanceof IOException known
                    ? known
                    : new IOException(Exceptions.unwrap(failure));
        }
    }

    /** The bodies are those of OpenSearch, and that of version 2 of Alertmanager's API. */
    private static ByteString body(Channel.Type type, Notification message) {
        String whole =
                message.getTitle().isEmpty() ? message.getText() : message.getTitle() + "\n\n" + message.getText();
        return switch (type) {
            case SLACK, MICROSOFT_TEAMS -> JsonMaps.write(Map.of("text", whole));
            case CHIME -> JsonMaps.write(Map.of("Content", whole));
            case ALERTMANAGER -> JsonMaps.write(List.of(alert(message)));
            default -> message.getTextBytes();
        };
    }

    /** A message of a policy has no labels and no lifetime. It ends after Alertmanager's {@code resolve_timeout}. */
    private static Map<String, Object> alert(Notification message) {
        Map<String, Object> alert = new LinkedHashMap<>();
        alert.put(
                "labels",
                message.getLabelsCount() > 0 ? message.getLabelsMap() : Map.of("alertname", message.getTitle()));
        alert.put("annotations", Map.of("summary", message.getTitle(), "description", message.getText()));
        if (message.getStartMillis() > 0) {
            long end = message.getEndMillis() > 0
                    ? message.getEndMillis()
                    : System.currentTimeMillis() + message.getLifetimeMillis();
            alert.put("startsAt", Instant.ofEpochMilli(Math.min(end, message.getStartMillis())));
            alert.put("endsAt", Instant.ofEpochMilli(end));
        }
        return alert;
    }
}
