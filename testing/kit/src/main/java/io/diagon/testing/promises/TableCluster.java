package io.diagon.testing.promises;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A cluster with security and a search node, on this machine.
 *
 * @param rest logs in as an administrator
 * @param repository a registered one, for uploads and snapshots
 * @param dictionaries {@code diagon.path.dictionaries} of all nodes
 * @param restartable the names of two data nodes; the cluster needs a third one
 * @param stop shuts a node down cleanly
 * @param processes the process ids of the running nodes
 */
public record TableCluster(
        RestClient rest,
        String repository,
        Path dictionaries,
        List<String> restartable,
        Consumer<String> stop,
        Consumer<String> start,
        Supplier<Collection<Long>> processes) {

    public static TableCluster of(LocalCluster cluster, String repository) {
        return new TableCluster(
                cluster.rest(),
                repository,
                cluster.dictionaries(),
                List.of("data-node-1", "data-node-2"),
                cluster::terminateNode,
                cluster::startNodes,
                () -> cluster.processes().values());
    }
}
