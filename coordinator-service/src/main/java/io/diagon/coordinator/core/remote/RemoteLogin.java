package io.diagon.coordinator.core.remote;

import io.diagon.client.Tls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How this coordinator logs in at one remote cluster. Only its operator sets this, so a change of the cluster settings
 * cannot send the token to another host.
 *
 * @param urls such as {@code https://west.example.com:9200}
 * @param tokenFile has an API token of the remote cluster; null: none
 * @param certificateAuthorities files in PEM; none: those of the Java runtime
 */
public record RemoteLogin(
        List<URI> urls,
        @Nullable String tokenFile,
        @DefaultValue List<String> certificateAuthorities) {
    public RemoteLogin {
        if (urls == null || !urls.stream().allMatch(url -> url.toString().matches("https?://[^/@]+:\\d+"))) {
            throw new IllegalArgumentException("each URL of a remote cluster must be [scheme://host:port]");
        }
    }

    /** @param address {@code host:port} */
    Optional<URI> urlOf(String address) {
        return urls.stream()
                .filter(url -> address.equalsIgnoreCase(url.getAuthority()))
                .findFirst();
    }

    /** Reads the file each time, so a new token needs no restart. */
    Map<String, String> headers() throws IOException {
        return tokenFile == null
                ? Map.of()
                : Map.of(
                        "Authorization",
                        "ApiKey " + Files.readString(Path.of(tokenFile)).strip());
    }

    SSLContext tls() throws IOException {
        return Tls.trusting(certificateAuthorities.stream().map(Path::of).toList());
    }
}
