package io.diagon.command;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(name = "upgrade", description = "Shows the version of each node, and whether an upgrade is finished.")
final class Upgrade implements Callable<Integer> {
    private static final String PATH = "_cluster/feature_level";

    @Mixin
    ClusterClient cluster = new ClusterClient();

    @Option(
            names = "--finish",
            description =
                    "Raises the feature level to that of the new version. The old version cannot start afterwards.")
    boolean finishes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        JsonNode versions = cluster.json("GET", PATH, "");
        int level = versions.path("level").asInt();
        int newest = level;
        for (JsonNode node : versions.path("nodes")) {
            System.out.printf(
                    "%-32s %s%n",
                    node.path("name").asString(), node.path("version").asString("does not answer"));
            newest = Math.max(newest, node.path("newest_level").asInt(0));
        }
        if (newest == level) {
            System.out.printf("The cluster has the feature level %d. No node supports a higher one.%n", level);
        } else if (finishes) {
            cluster.text("PUT", PATH, "{\"level\": " + newest + "}");
            System.out.printf("The upgrade is finished. The cluster has the feature level %d.%n", newest);
        } else {
            System.out.printf(
                    "The cluster has the feature level %d, so it can roll back. --finish raises the level to %d.%n",
                    level, newest);
        }
        return 0;
    }
}
