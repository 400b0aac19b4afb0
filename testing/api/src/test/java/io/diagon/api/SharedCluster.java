package io.diagon.api;

import io.diagon.datanode.DataNodeApplication;
import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The standalone cluster that test classes use one after the other. It starts with its first user and ends with the JVM. Further data nodes run
 * in this JVM too, and the other nodes reach them through sockets.
 */
final class SharedCluster {
    /** Published tests look for this attribute. */
    private static final String ATTRIBUTE = "--diagon.node.attributes.testattr=test";

    private static final String LOCAL_S3 = "--diagon.path.s3-endpoints=http://127.0.0.1:*";

    /** Smaller than the snapshot that {@link S3RepositoryTest} searches. */
    private static final String SMALL_CACHE = "--diagon.search.snapshot-cache-size=8MB";

    private static final StandaloneCluster ADDRESSES = StandaloneCluster.untilExit();
    private static final Deque<ConfigurableApplicationContext> FURTHER_NODES = new ArrayDeque<>();

    static final RestClient REST = new RestClient(ADDRESSES.coordinator());

    static {
        StandaloneApplication.start(ADDRESSES.arguments(ATTRIBUTE, SMALL_CACHE, LOCAL_S3));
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
            FURTHER_NODES.push(startDataNode("data-node-" + (FURTHER_NODES.size() + 1)));
        }
        Poll.until(
                "the cluster has " + dataNodes + " data nodes",
                () -> REST.get("/_cluster/health").get("number_of_data_nodes").asInt() == dataNodes);
    }

    private static ConfigurableApplicationContext startDataNode(String name) {
        List<Integer> ports = StandaloneCluster.freePorts(2);
        return new SpringApplicationBuilder(DataNodeApplication.class)
                .properties("spring.config.name=datanode", "management.metrics.use-global-registry=false")
                .registerShutdownHook(false)
                .run(
                        ATTRIBUTE,
                        "--diagon.node.name=" + name,
                        "--server.port=" + ports.getFirst(),
                        "--diagon.grpc.port=" + ports.getLast(),
                        "--diagon.masters=" + ADDRESSES.masters(),
                        "--diagon.shutdown.grace=0s",
                        "--diagon.path.data=" + directory().resolve(name),
                        LOCAL_S3,
                        "--diagon.path.repo=" + directory().resolve("repositories"));
    }
}
