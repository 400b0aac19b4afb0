package io.diagon.api;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.promises.IndexState;
import io.diagon.testing.promises.Promise;
import io.diagon.testing.promises.PromiseTable;
import io.diagon.testing.promises.TableCluster;
import java.net.URL;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Each promise holds in each state of an index, or gets an error that the guides name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PromiseTableTest extends SecureClusterTest {
    /** Restarts run one after the other, so only the full suite has them. */
    private static final List<IndexState> STATES = select(IndexState.values(), "diagon.states").stream()
            .filter(state -> Suite.isFull() || !state.restartsNodes())
            .toList();

    private static final List<Promise> PROMISES = select(Promise.values(), "diagon.promises");
    private static final Path DICTIONARIES = addresses.directory().resolve("dictionaries");
    private static final Map<String, ConfigurableApplicationContext> NODES = new HashMap<>();
    private static final Map<IndexState, Future<Map<Promise, Throwable>>> COLUMNS = new EnumMap<>(IndexState.class);

    /** The definition of the repository for uploads and snapshots. */
    String repository() {
        return "{\"type\": \"fs\", \"settings\": {\"location\": \"table\"}}";
    }

    @BeforeAll
    void checkColumns() {
        RestClient rest = new RestClient(URL, LOGIN);
        List.of("data-1", "data-2", "search-1").forEach(PromiseTableTest::start);
        rest.put("/_snapshot/bucket", repository());
        PromiseTable table = new PromiseTable(new TableCluster(
                rest,
                "bucket",
                DICTIONARIES,
                List.of("data-1", "data-2"),
                name -> Objects.requireNonNull(NODES.remove(name)).close(),
                PromiseTableTest::start,
                () -> List.of(ProcessHandle.current().pid())));
        // States mostly wait for timers, so several run at a time.
        for (boolean restarts : List.of(false, true)) {
            try (ExecutorService threads = Executors.newFixedThreadPool(restarts ? 1 : 6)) {
                STATES.stream()
                        .filter(state -> state.restartsNodes() == restarts)
                        .forEach(state ->
                                COLUMNS.put(state, threads.submit(() -> table.check(state, EnumSet.copyOf(PROMISES)))));
            }
        }
    }

    private static void start(String name) {
        NODES.put(
                name,
                addresses.startDataNode(
                        name,
                        "--diagon.node.role=" + name.substring(0, name.indexOf('-')),
                        "--diagon.path.dictionaries=" + DICTIONARIES,
                        "--diagon.security.enabled=true",
                        "--diagon.security.transport.directory=" + directory.resolve("data-node")));
        ADMIN.ok("GET", "/_cluster/health?wait_for_nodes=" + (3 + NODES.size()), "");
    }

    @AfterAll
    static void stopNodes() {
        ClusterContents.awaitEndOfJobs(new RestClient(URL, LOGIN));
        NODES.values().parallelStream().forEach(ConfigurableApplicationContext::close);
        NODES.clear();
    }

    private static <E extends Enum<E>> List<E> select(E[] all, String property) {
        return Stream.of(all)
                .filter(each -> each.name().matches(System.getProperty(property, ".*")))
                .toList();
    }

    static Stream<Arguments> cells() {
        return STATES.stream().flatMap(state -> PROMISES.stream().map(promise -> Arguments.of(promise, state)));
    }

    @ParameterizedTest(name = "{0} when {1}")
    @MethodSource("cells")
    void aPromiseHolds(Promise promise, IndexState state) throws Throwable {
        Throwable failure = Objects.requireNonNull(COLUMNS.get(state)).get().get(promise);
        if (failure != null) {
            throw failure;
        }
    }
}
