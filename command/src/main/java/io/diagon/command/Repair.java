package io.diagon.command;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The ways back of {@code docs/guides/operations/accidents.md}. */
@Command(
        name = "repair",
        description = "Brings shards and indices back after an accident.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "After the loss of the masters' files:   diagon start -E diagon.cluster.adopt=UUID",
            "After the loss of admin's password:     diagon start -E diagon.security.admin.reset=true"
        })
final class Repair {
    private static final String CONSENT = "--accept-data-loss";

    @Command(name = "explain", description = "Lists the shards that have not started, with the reasons.")
    void explain(@Mixin ClusterClient cluster) throws IOException, InterruptedException {
        List<JsonNode> waiting = cluster.json(
                        "GET", "_cat/shards?format=json&s=prirep&h=index,shard,prirep,state,unassigned.details", "")
                .valueStream()
                .filter(copy -> copy.path("state").asString().matches("UNASSIGNED|INITIALIZING"))
                .toList();
        if (waiting.isEmpty()) {
            System.out.println("All shards have started.");
        }
        waiting.forEach(copy -> System.out.println(
                copy.valueStream().map(cell -> cell.asString("")).collect(Collectors.joining(" "))));
        if (waiting.stream().anyMatch(copy -> copy.path("state").asString().equals("UNASSIGNED"))) {
            System.out.print(cluster.text("GET", "_cluster/allocation/explain?pretty", ""));
        }
    }

    @Command(name = "retry", description = "Assigns the shards again that have failed too often.")
    void retry(@Mixin ClusterClient cluster) throws IOException, InterruptedException {
        cluster.text("POST", "_cluster/reroute?retry_failed=true&filter_path=acknowledged", "");
        System.out.println("The masters try the failed shards again.");
    }

    @Command(
            name = "salvage",
            description = {
                "Opens the only copy of a shard without its damaged parts, and lists the losses.",
                "First start all nodes that have had the shard, and save their directories of it."
            })
    void salvage(
            @Mixin ClusterClient cluster,
            @Parameters(paramLabel = "INDEX") String index,
            @Parameters(paramLabel = "SHARD") int shard,
            @Parameters(paramLabel = "NODE", description = "The data node with the copy.") String node,
            @Option(names = CONSENT, required = true, description = "The damaged documents are lost for good.")
                    boolean accepts)
            throws IOException, InterruptedException {
        ObjectNode body = JsonMapper.shared().createObjectNode();
        body.putArray("commands")
                .addObject()
                .putObject("allocate_stale_primary")
                .put("index", index)
                .put("shard", shard)
                .put("node", node)
                .put("accept_data_loss", accepts);
        cluster.text("POST", "_cluster/reroute?filter_path=acknowledged", body.toString());
        cluster.text("GET", "_cluster/health/" + index + "?wait_for_no_initializing_shards=true&timeout=1h", "");
        JsonNode copy = cluster.json(
                "POST",
                "_cluster/allocation/explain",
                body.removeAll()
                        .put("index", index)
                        .put("shard", shard)
                        .put("primary", true)
                        .toString());
        if (copy.path("current_state").asString().equals("unassigned")) {
            throw new CommandFailure("the shard has not started: "
                    + copy.at("/unassigned_info/details").asString(""));
        }
        System.out.println("The shard has started.");
        cluster.json("GET", index + "/_recovery", "").findValues("lost").stream()
                .flatMap(JsonNode::valueStream)
                .forEach(loss -> System.out.println("Lost: " + loss.asString()));
    }

    @Command(name = "dangling", description = "Lists the indices on disks that the cluster does not know.")
    void dangling(@Mixin ClusterClient cluster) throws IOException, InterruptedException {
        System.out.print(cluster.text("GET", "_dangling?pretty", ""));
    }

    @Command(name = "import", description = "Adds a dangling index to the cluster.")
    void importIndex(
            @Mixin ClusterClient cluster,
            @Parameters(paramLabel = "INDEX_UUID") String uuid,
            @Option(names = CONSENT, required = true, description = "The index may lack its last writes.")
                    boolean accepts)
            throws IOException, InterruptedException {
        cluster.text("POST", "_dangling/" + uuid + "?accept_data_loss=" + accepts, "");
        System.out.println("The index is imported.");
    }

    @Command(name = "verify", description = "Reads all snapshots of a repository. Exits with 1 if one is damaged.")
    int verify(@Mixin ClusterClient cluster, @Parameters(paramLabel = "REPOSITORY") String repository)
            throws IOException, InterruptedException {
        JsonNode result = cluster.json("POST", "_snapshot/" + repository + "/_verify_integrity", "");
        System.out.println(result.toPrettyString());
        return result.findPath("anomalies").isEmpty() ? 0 : 1;
    }
}
