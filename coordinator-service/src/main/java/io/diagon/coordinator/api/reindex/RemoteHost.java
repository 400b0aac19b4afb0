package io.diagon.coordinator.api.reindex;

import io.diagon.client.RemoteCluster;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.settings.TimeValues;
import java.net.URL;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The member {@code source.remote} of {@code _reindex}. No error quotes one of its values, because any may have a
 * password.
 */
final class RemoteHost {
    private static final Pattern URL =
            Pattern.compile("https?://([\\w.-]{1,255}:\\d{1,5}|\\[[\\p{XDigit}:.]{2,45}]:\\d{1,5})(/[\\w.~%/-]*)?");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The other cluster has this long to come back. Its scrolls do not survive a restart, so a longer time would not
     * help.
     */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    private final String url;
    private final Map<String, String> headers = new HashMap<>();
    private final Duration socketTimeout;
    private final Duration connectTimeout;
    private final SSLContext tls;

    RemoteHost(Json remote, RemoteSettings settings) {
        remote.allowOnly("remote", "host", "username", "password", "headers", "socket_timeout", "connect_timeout");
        Json host = remote.required("host");
        Matcher parts = URL.matcher(host.asText());
        if (!parts.matches()) {
            throw host.invalid("[host] must be of the form [scheme]://[host]:[port](/[pathPrefix])?");
        }
        settings.checkAllowed(parts.group(1));
        url = host.asText().replaceFirst("/+$", "");
        remote.find("headers")
                .orElse(Json.EMPTY_OBJECT)
                .members()
                .forEach((name, value) -> headers.put(name, value.asText()));
        if (remote.find("username").isPresent() != remote.find("password").isPresent()) {
            throw SearchException.validation("reindex from remote needs both [username] and [password]");
        }
        remote.find("username")
                .ifPresent(user -> headers.put(
                        "Authorization",
                        RemoteCluster.basicLogin(user.asText() + ":"
                                + remote.required("password").asText())));
        socketTimeout = timeout(remote, "socket_timeout");
        connectTimeout = timeout(remote, "connect_timeout");
        tls = settings.tls();
    }

    private static Duration timeout(Json remote, String name) {
        Duration timeout = remote.find(name)
                .map(text -> TimeValues.parse(text.asText(), name))
                .orElse(TIMEOUT);
        if (!timeout.isPositive() || timeout.toDays() > 0) {
            throw remote.invalid("[" + name + "] must be above 0 and below one day");
        }
        return timeout;
    }

    String url() {
        return url;
    }

    /** The caller closes the client. */
    RemoteCluster connect() {
        return new RemoteCluster(
                RemoteCluster.connect(tls, connectTimeout),
                url,
                headers,
                socketTimeout,
                RETRY_TIME,
                RemoteCluster.Listener.NONE);
    }
}
