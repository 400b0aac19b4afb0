package io.diagon.command;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
        name = "status",
        description = "Shows the node and the health of its cluster. Exits with 1 if that is red, "
                + "and with 3 if the node does not run.")
final class Status implements Callable<Integer> {
    @Mixin
    ClusterClient cluster = new ClusterClient();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (cluster.url == null) {
            NodeDirectory directory = cluster.directory;
            ProcessHandle process = directory.process().orElse(null);
            if (process == null) {
                System.out.println("No node runs in " + directory.path());
                return 3;
            }
            NodeDirectory.Launch ready =
                    directory.lastLaunch().filter(directory::isReady).orElse(null);
            System.out.printf(
                    "The node runs as process %d, and is %s. Its log is %s%n",
                    process.pid(), ready == null ? "not ready" : "ready", directory.log());
            if (ready == null || !ready.role().services().contains(Role.COORDINATOR)) {
                return ready == null ? 1 : 0;
            }
            System.out.println("The API is at " + directory.url(ready));
        }
        cluster.timeout = Duration.ofSeconds(40);
        JsonNode health = cluster.json("GET", "_cluster/health", "");
        String status = health.path("status").asString();
        System.out.printf(
                "The cluster %s is %s. Active shards: %s, initializing: %s, unassigned: %s%n%n",
                health.path("cluster_name").asString(),
                status,
                health.path("active_shards"),
                health.path("initializing_shards"),
                health.path("unassigned_shards"));
        System.out.print(cluster.text(
                "GET", "_cat/nodes?v&s=name&h=name,ip,node.role,cluster_manager,heap.percent,disk.used_percent", ""));
        return status.equals("red") ? 1 : 0;
    }
}
