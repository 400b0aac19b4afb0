package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.membership.MasterAddresses;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.WatchStateResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Fetches the cluster state from the masters by HTTP long poll. Stays with the master that responded last, and tries
 * the others in turn when it fails.
 */
public final class MasterHttpSource implements ClusterStateWatcher.Source {
    private static final Logger LOG = LoggerFactory.getLogger(MasterHttpSource.class);
    /** Time for the response, in addition to the time that the master may hold the poll. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(5);

    /** The media type of the changes since the known state. */
    private static final String UPDATE = "application/vnd.diagon.update+protobuf";

    private final MasterEndpoints masters;
    private final HttpClient client;
    /** Null until a master has responded. */
    private volatile @Nullable URI lastResponding;

    private final Set<URI> unreachable = ConcurrentHashMap.newKeySet();

    public MasterHttpSource(List<URI> masters, Duration connectTimeout) {
        this.masters = new MasterEndpoints(masters, address -> MasterAddresses.of(List.of(address)));
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .build();
    }

    @Override
    public Optional<ClusterState> fetch(ClusterState state, Duration wait) throws IOException, InterruptedException {
        IOException last = new IOException("no master responds");
        List<URI> known = masters.current();
        unreachable.retainAll(known);
        int first = Math.max(0, known.indexOf(lastResponding));
        for (int attempt = 0; attempt < known.size(); attempt++) {
            URI master = known.get((first + attempt) % known.size());
            try {
                Optional<ClusterState> newest = ask(master, state, wait);
                lastResponding = master;
                if (unreachable.remove(master)) {
                    LOG.info("master responds again [{}]", master);
                }
                return newest;
            } catch (IOException failure) {
                if (unreachable.add(master)) {
                    // Masters may start after the coordinators. Before the first response, a failed connection is no
                    // error.
                    LOG.atLevel(lastResponding == null ? Level.INFO : Level.ERROR)
                            .log("connection to master failed [{}]: {}", master, failure.toString());
                }
                last = failure;
            }
        }
        throw last;
    }

    private Optional<ClusterState> ask(URI master, ClusterState known, Duration wait)
            throws IOException, InterruptedException {
        String query = known.known() && !wait.isZero()
                ? "?wait=" + Math.max(1, wait.toSeconds()) + "s&after=" + known.term() + "." + known.version()
                : "";
        HttpRequest.Builder request = HttpRequest.newBuilder(master.resolve("/cluster/state" + query))
                .timeout(wait.plus(RESPONSE_TIME))
                .header("Accept", UPDATE + ", application/x-protobuf");
        if (known.known()) {
            request.header("If-None-Match", etag(known));
        }
        HttpResponse<byte[]> response = client.send(request.GET().build(), HttpResponse.BodyHandlers.ofByteArray());
        return switch (response.statusCode()) {
            case 200 ->
                response.headers().allValues("Content-Type").contains(UPDATE)
                        ? known.updated(WatchStateResponse.parseFrom(response.body()))
                        : Optional.of(ClusterState.of(ClusterStateMessage.parseFrom(response.body())));
            case 304 -> Optional.empty();
            default -> throw new IOException("master responded with status " + response.statusCode());
        };
    }

    private static String etag(ClusterState state) {
        return '"' + state.clusterUuid() + '-' + state.term() + '-' + state.version() + '"';
    }

    /**
     * The URLs of all masters. One configured host name can stand for several masters, so each URL is expanded to the
     * current addresses of its host.
     */
    static final class MasterEndpoints {
        private static final int HTTP_PORT = 80;

        private final Map<URI, MasterAddresses> configured = new LinkedHashMap<>();

        /** @param addresses creates the resolver for a {@code host:port} */
        MasterEndpoints(List<URI> urls, Function<String, MasterAddresses> addresses) {
            if (urls.isEmpty()) {
                throw new IllegalArgumentException("no master is configured");
            }
            for (URI url : urls) {
                int port = url.getPort() < 0 ? HTTP_PORT : url.getPort();
                configured.put(url, addresses.apply(url.getHost() + ':' + port));
            }
        }

        List<URI> current() {
            Set<URI> urls = new LinkedHashSet<>();
            configured.forEach((url, addresses) -> {
                if (url.getScheme().equals("http")) {
                    addresses
                            .current()
                            .forEach(address -> urls.add(URI.create("http://" + address + url.getRawPath())));
                } else {
                    urls.add(url); // its certificate is issued for the host name
                }
            });
            return new ArrayList<>(urls);
        }
    }
}
