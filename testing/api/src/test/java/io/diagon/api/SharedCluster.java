package io.diagon.api;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The standalone cluster that test classes use one after the other. It starts with its first user and ends with the
 * JVM. Further data nodes run in this JVM too, and the other nodes reach them through sockets.
 */
final class SharedCluster {
    private static final StandaloneCluster ADDRESSES = StandaloneCluster.untilExit();

    /** The arguments of every data node. */
    private static final String[] DATA_NODE = {
        "--diagon.node.attributes.testattr=test", // published tests look for it
        "--diagon.shutdown.grace=0s",
        "--diagon.path.s3-endpoints=http://127.0.0.1:*",
        "--diagon.search.file-cache-size=8MB" // smaller than the snapshot that S3RepositoryTest searches
    };

    private static final Deque<ConfigurableApplicationContext> FURTHER_NODES = new ArrayDeque<>();

    static final RestClient REST = new RestClient(ADDRESSES.coordinator());

    static {
        StandaloneApplication.start(ADDRESSES.arguments(
                Stream.concat(Stream.of(DATA_NODE), Stream.of("--reindex.remote.allowlist=127.0.0.1:*"))
                        .toArray(String[]::new)));
    }

    private SharedCluster() {}

    static Path directory() {
        return ADDRESSES.directory();
    }

    /** Starts and stops data nodes until the cluster has this many. The cluster must have no indices. */
    static void resize(int dataNodes) {
        while (FURTHER_NODES.size() + 1 > dataNodes) {
            FURTHER_NODES.pop().close();
        }
        while (FURTHER_NODES.size() + 1 < dataNodes) {
            FURTHER_NODES.push(ADDRESSES.startDataNode("data-node-" + (FURTHER_NODES.size() + 1), DATA_NODE));
        }
        Poll.until(
                "the cluster has " + dataNodes + " data nodes",
                () -> REST.get("/_cluster/health").get("number_of_data_nodes").asInt() == dataNodes);
    }
}
