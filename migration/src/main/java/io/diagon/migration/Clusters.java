package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.client.Tls;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name both clusters. */
final class Clusters {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Long enough for the restart of a node. */
    private static final Duration RETRY_TIME = Duration.ofMinutes(5);

    @Option(names = "--from", paramLabel = "URL", description = "Of the old cluster.")
    @Nullable
    String from;

    @Option(
            names = "--from-user",
            paramLabel = "NAME:PASSWORD",
            defaultValue = "${env:DIAGON_FROM_USER}",
            description = "Default: DIAGON_FROM_USER")
    @Nullable
    String fromUser;

    @Option(
            names = "--from-cacert",
            paramLabel = "FILE",
            description = "The certificate authority of the old cluster, in PEM.")
    @Nullable
    Path fromAuthority;

    @Option(names = "--from-insecure", description = "Accepts any certificate of the old cluster.")
    boolean trustsFrom;

    @Option(
            names = "--to",
            paramLabel = "URL",
            defaultValue = "${env:DIAGON_URL}",
            description = "Of Diagon. Default: DIAGON_URL")
    @Nullable
    String to;

    @Option(
            names = "--to-user",
            paramLabel = "NAME:PASSWORD",
            defaultValue = "${env:DIAGON_USER}",
            description = "Default: DIAGON_USER")
    @Nullable
    String toUser;

    @Option(names = "--to-cacert", paramLabel = "FILE", description = "The certificate authority of Diagon, in PEM.")
    @Nullable
    Path toAuthority;

    @Option(names = "--to-insecure", description = "Accepts any certificate of Diagon.")
    boolean trustsTo;

    RemoteCluster old() throws IOException {
        return connect("--from", from, fromUser, fromAuthority, trustsFrom);
    }

    RemoteCluster diagon() throws IOException {
        return connect("--to", to, toUser, toAuthority, trustsTo);
    }

    /** Fails at once if the cluster does not answer. Later requests wait for it, and say so. */
    static RemoteCluster connect(
            String option, @Nullable String url, @Nullable String user, @Nullable Path authority, boolean trustsAll)
            throws IOException {
        Matcher parts =
                Pattern.compile("(https?://)(?:(.*)@)?([^@\\s]+?)/*").matcher(Objects.requireNonNullElse(url, ""));
        if (!parts.matches()) {
            throw new MigrationFailure(option + " needs a URL such as https://search.example.com:9200");
        }
        String login = parts.group(2) == null
                ? user
                : URLDecoder.decode(parts.group(2).replace("+", "%2B"), StandardCharsets.UTF_8);
        RemoteCluster cluster = new RemoteCluster(
                RemoteCluster.connect(
                        trustsAll
                                ? Tls.unverified()
                                : Tls.trusting(Stream.ofNullable(authority).toList()),
                        CONNECT_TIMEOUT),
                parts.group(1) + parts.group(3),
                login == null ? Map.of() : Map.of("Authorization", RemoteCluster.basicLogin(login)),
                TIMEOUT,
                RETRY_TIME,
                new RemoteCluster.Listener() {
                    @Override
                    public void onRetry(String reason) {
                        System.err.println("trying again: " + reason);
                    }
                });
        try {
            cluster.withoutRetries().send("GET", "/", null).requireOk();
        } catch (RemoteFailure failure) {
            String advice = failure.status() == 401
                    ? ". Give a valid login with " + option + "-user"
                    : failure.getCause() instanceof SSLException
                            ? ". Give its authority with " + option + "-cacert"
                            : "";
            throw new MigrationFailure(failure.getMessage() + advice, failure);
        }
        return cluster;
    }
}
