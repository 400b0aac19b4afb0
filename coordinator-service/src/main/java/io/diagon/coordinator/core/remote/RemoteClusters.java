package io.diagon.coordinator.core.remote;

import com.google.common.util.concurrent.Futures;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.RemoteNames;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.remote.RemoteUser;
import io.diagon.settings.RemoteClusterSettings;
import io.diagon.tracing.Trace;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** Divides a request among the clusters that its index expression names, and calls them. Thread-safe. */
public final class RemoteClusters implements AutoCloseable {
    public static final String CONTENT_TYPE = "application/x-protobuf";

    /** The start of the paths that other clusters call. */
    public static final String PATH = "/_remote/_";

    public static final String SEARCH = PATH + "search";

    /** A {@link RemoteUser} in Base64. */
    public static final String USER_HEADER = "x-diagon-remote-user";

    public static final Duration HEARTBEAT = Duration.ofSeconds(1);
    public static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    /** For each address. Each call has a connection. */
    public static final int MAX_CALLS = 256;

    private final Supplier<ClusterState> state;
    private final Collection<RemoteLogin> logins;
    private final Map<String, RemoteAddress> addresses = new ConcurrentHashMap<>();
    private final ExecutorService threads = CurrentUser.threadPerTask();

    public RemoteClusters(Supplier<ClusterState> state, Collection<RemoteLogin> logins) {
        this.state = state;
        this.logins = logins;
    }

    /** The name that clients see. The local cluster has the empty name. */
    public static String qualified(String cluster, String name) {
        return cluster.isEmpty() ? name : cluster + ':' + name;
    }

    /** The parts of an index that another cluster needs to plan a query. */
    public static IndexMetadata describe(String cluster, IndexMetadata index) {
        return IndexMetadata.newBuilder()
                .setName(qualified(cluster, index.getName()))
                .setNumberOfShards(index.getNumberOfShards())
                .putAllSettings(index.getSettingsMap())
                .setMapping(index.getMapping())
                .build();
    }

    /** Of this cluster. */
    public int featureLevel() {
        return state.get().featureLevel();
    }

    /** Whether the index expression names a remote cluster. */
    public boolean isRemote(String expression) {
        return RemoteNames.isRemote(expression, state.get().settings());
    }

    /** Returns a copy of the request for each cluster that it names, with its indices. The local cluster is first. */
    public List<RemoteRequest> split(RemoteRequest request) {
        SortedMap<String, List<String>> names = new TreeMap<>();
        for (String name : request.getIndices().split(",", -1)) {
            List<String> clusters = RemoteNames.clustersOf(name, state.get().settings());
            String index = clusters.isEmpty()
                    ? name
                    : DateMathNames.resolve(name.substring(name.indexOf(':') + 1), System.currentTimeMillis());
            if (!name.isEmpty()) {
                (clusters.isEmpty() ? List.of("") : clusters)
                        .forEach(cluster -> names.computeIfAbsent(cluster, _ -> new ArrayList<>())
                                .add(index));
            }
        }
        return names.entrySet().stream()
                .map(each -> request.toBuilder()
                        .setCluster(each.getKey())
                        .setIndices(String.join(",", each.getValue()))
                        .build())
                .toList();
    }

    /** Runs the calls at the same time, and waits for all. Throws the exception that happens first. */
    public <T, R> List<R> inParallel(List<T> inputs, Function<T, R> call, Runnable onFailure) {
        RequestScope.current().requireWorker();
        AtomicReference<RuntimeException> first = new AtomicReference<>();
        List<Future<Optional<R>>> running = new ArrayList<>();
        for (T input : inputs) {
            running.add(threads.submit(Trace.current().bound(() -> {
                try {
                    return Optional.of(call.apply(input));
                } catch (RuntimeException failure) {
                    first.compareAndSet(null, failure);
                    onFailure.run();
                    return Optional.<R>empty();
                }
            })));
        }
        List<R> results = running.stream()
                .flatMap(each -> Objects.requireNonNull(Futures.getUnchecked(each)).stream())
                .toList();
        RuntimeException failure = first.get();
        if (failure != null) {
            throw failure;
        }
        return results;
    }

    /**
     * Calls a remote cluster for the user, and waits.
     *
     * @param maySkip whether {@code skip_unavailable} applies
     * @return a response with a failure only if the cluster is skipped
     */
    public RemoteResponse call(
            String path, RemoteRequest request, Caller caller, Cancellation cancellation, boolean maySkip) {
        RequestScope.current().requireWorker();
        String name = request.getCluster();
        RemoteClusterSettings cluster =
                RemoteClusterSettings.of(name, state.get().settings());
        if (cluster.addresses().isEmpty()) {
            throw new SearchException(ErrorCode.NO_SUCH_REMOTE_CLUSTER, "no such remote cluster: [" + name + "]");
        }
        caller.access().require(caller.access().action());
        RemoteResponse response = send(
                name,
                cluster.addresses(),
                path,
                request.toBuilder().setFeatureLevel(featureLevel()).build(),
                caller,
                cancellation);
        if (!response.hasFailure()) {
            FeatureGate.PROTOCOL.check(request, response.getFeatureLevel()); // it has ignored newer fields
        } else {
            SearchException failure = new SearchException(response.getFailure());
            boolean isBadRequest = failure.code().status() == 400 && failure.code() != ErrorCode.INDEX_CLOSED;
            if (!maySkip || !cluster.skipsUnavailable() || isBadRequest) {
                throw failure;
            }
        }
        return response.toBuilder().setCluster(name).build();
    }

    /** Whether the address answers a ping and accepts the token. Blocks. */
    public boolean isConnected(String address, Caller caller) {
        return !send(address, List.of(address), SEARCH, RemoteRequest.getDefaultInstance(), caller, new Cancellation())
                .hasFailure();
    }

    private RemoteResponse send(
            String cluster,
            List<String> hosts,
            String path,
            RemoteRequest request,
            Caller caller,
            Cancellation cancellation) {
        Identity user = caller.access().user();
        Map<String, String> headers = new HashMap<>();
        if (!user.realm().isEmpty()) {
            if (hosts.stream().anyMatch(host -> loginOf(host).isEmpty())) {
                return RemoteCall.failed(
                        ErrorCode.FORBIDDEN, "with security, [diagon.remote-clusters] must have each address " + hosts);
            }
            RemoteUser named = RemoteUser.newBuilder()
                    .setRealm(user.realm())
                    .setName(user.name())
                    .addAllBackendRoles(user.backendRoles())
                    .build();
            headers.put(USER_HEADER, Base64.getEncoder().encodeToString(named.toByteArray()));
        }
        List<RemoteAddress> open = hosts.stream()
                .map(host -> addresses.computeIfAbsent(host, this::open))
                .toList();
        return new RemoteCall(cluster, open, caller.memory(), cancellation).send(path, headers, request);
    }

    private Optional<RemoteLogin> loginOf(String address) {
        return logins.stream().filter(login -> login.urlOf(address).isPresent()).findFirst();
    }

    private RemoteAddress open(String address) {
        RemoteLogin login = loginOf(address)
                .orElseGet(() -> new RemoteLogin(List.of(URI.create("http://" + address)), null, List.of()));
        return new RemoteAddress(login.urlOf(address).orElseThrow(), login);
    }

    /** Closes the addresses that these cluster settings lack. */
    public void retain(Map<String, String> settings) {
        addresses.forEach((host, address) -> {
            if (RemoteClusterSettings.all(settings).values().stream()
                    .noneMatch(cluster -> cluster.addresses().contains(host))) {
                addresses.remove(host);
                address.close();
            }
        });
    }

    @Override
    public void close() {
        retain(Map.of());
    }
}
