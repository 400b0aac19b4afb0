package io.diagon.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Keeps the cluster of {@link UsesCluster} between test classes, until one needs another number of masters. Data nodes
 * are added and removed, which is cheaper than a new cluster. The cluster of a failed test is not lent again, so that
 * one fault fails one class.
 */
final class ClusterPool implements BeforeAllCallback, AfterAllCallback, ParameterResolver, TestWatcher {
    private static @Nullable LocalCluster idle;

    private @Nullable LocalCluster lent;
    private boolean hasFailed;

    @Override
    public void beforeAll(ExtensionContext context) {
        UsesCluster needs = needs(context);
        LocalCluster kept = idle;
        idle = null;
        if (kept != null && masters(kept) == needs.masters()) {
            lent = kept;
            resize(kept, needs.dataNodes());
            return;
        }
        if (kept != null) {
            kept.close();
        }
        lent = LocalCluster.start(needs.masters(), needs.dataNodes());
    }

    private static long masters(LocalCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.startsWith("master-"))
                .count();
    }

    private static UsesCluster needs(ExtensionContext context) {
        return requireNonNull(context.getRequiredTestClass().getAnnotation(UsesCluster.class));
    }

    private static void resize(LocalCluster cluster, int dataNodes) {
        List<String> wanted =
                IntStream.range(0, dataNodes).mapToObj(n -> "data-node-" + n).toList();
        cluster.nodes().stream()
                .filter(node -> node.startsWith("data-node-") && !wanted.contains(node))
                .forEach(cluster::removeNode);
        if (dataNodes > 0) {
            cluster.startNodes(wanted.toArray(String[]::new));
        }
        cluster.awaitNodes(dataNodes);
        cluster.forgetLogs();
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        hasFailed = true;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        LocalCluster cluster = lent;
        if (cluster == null) {
            return;
        }
        boolean isClean = false;
        try {
            assertThat(cluster.crashedNodes()).as("nodes that died").isEmpty();
            if (!hasFailed && context.getExecutionException().isEmpty()) {
                cluster.startNodes(cluster.nodes().stream()
                        .filter(node -> !node.startsWith("data-node-"))
                        .toArray(String[]::new));
                ClusterContents.delete(cluster.rest());
                idle = cluster;
                isClean = true;
            }
        } finally {
            if (!isClean) {
                cluster.printLogs();
                cluster.close();
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return requireNonNull(lent);
    }
}
