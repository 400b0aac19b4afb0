package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.opensearch.client.opensearch.OpenSearchClient;
import org.opensearch.client.opensearch._types.Level;
import org.opensearch.client.opensearch.cluster.stats.Metric;
import org.opensearch.client.opensearch.nodes.stats.Stats;

/** Reads statistics and settings through the types of opensearch-java, which throw if a required member is missing. */
record TypedStatistics(OpenSearchClient client) {
    private static final String INDEX = "java-films";

    void run() throws IOException {
        ofIndex();
        ofNodes();
        ofCluster();
        ofTask();
        ofAllocation();
    }

    private void ofIndex() throws IOException {
        client.search(s -> s.index(INDEX).size(300).stats("export"), Void.class);
        var stats = client.indices().stats(s -> s.level(Level.Shards).groups("export"));
        var group = stats.indices().get(INDEX).total().search().groups().get("export");
        assertThat(group.queryTotal()).isEqualTo(3);
        assertThat(group.fetchTotal()).isEqualTo(3);
        assertThat(client.indices().segments(s -> s.index(INDEX)).indices()).containsKey(INDEX);
        for (boolean flat : List.of(false, true)) {
            var settings = client.indices()
                    .getSettings(s -> s.index(INDEX).includeDefaults(true).flatSettings(flat));
            assertThat(settings.get(INDEX).defaults()).isNotNull();
        }
    }

    private void ofNodes() throws IOException {
        long before = compilations();
        client.search(
                s -> s.index(INDEX)
                        .query(q -> q.script(f -> f.script(x -> x.inline(i -> i.source("doc.year.value == 1961"))))),
                Void.class);
        assertThat(compilations()).isEqualTo(before + 1);
        Collection<Stats> nodes =
                client.nodes().stats(s -> s.level(Level.Shards)).nodes().values();
        assertThat(nodes).hasSize(3).allSatisfy(node -> {
            assertThat(node.jvm().gc().collectors()).containsKeys("young", "old");
            assertThat(node.threadPool().get("generic").threads()).isPositive();
            assertThat(node.toJsonString())
                    .contains("caches", "breakers", "indexing_pressure", "total_opened", "pipelines", "shards");
        });
        assertThat(nodes)
                .flatMap(node -> node.indices().shards().getOrDefault(INDEX, List.of()))
                .hasSize(3);
        assertThat(client.nodes().info().nodes().values())
                .allSatisfy(node -> assertThat(Path.of(node.settings().path().home()))
                        .isAbsolute()
                        .isDirectory())
                .filteredOn(node -> node.http() != null)
                .hasSize(1);
    }

    private long compilations() throws IOException {
        return client.nodes().stats().nodes().values().stream()
                .mapToLong(node -> node.script().compilations())
                .sum();
    }

    /** The three nodes share this process. */
    private void ofCluster() throws IOException {
        var all = client.cluster().stats().nodes();
        assertThat(all.count().total()).isEqualTo(3);
        assertThat(all.os().availableProcessors())
                .isEqualTo(Runtime.getRuntime().availableProcessors());
        var selected = client.cluster().stats(s -> s.metric(Metric.Fs).nodeId("data:true"));
        assertThat(selected.nodes().count().total()).isEqualTo(1);
        assertThat(selected.nodes().fs().totalInBytes()).isPositive();
        assertThat(selected.indices()).isNull();
    }

    private void ofTask() throws IOException {
        String id = client.updateByQuery(u -> u.index(INDEX).q("year:1960").waitForCompletion(false))
                .task();
        var result = client.tasks().get(g -> g.taskId(id).waitForCompletion(true));
        assertThat(result.response().updated()).isEqualTo(6);
        assertThat(result.task().resourceStats().total().cpuTimeInNanos()).isPositive();
        assertThat(client.tasks().list(l -> l.detailed(true)).nodes()).isNotEmpty();
    }

    private void ofAllocation() throws IOException {
        var started = client.cluster()
                .allocationExplain(e -> e.index(INDEX).shard(0).primary(true).includeDiskInfo(true));
        assertThat(started.currentNode().weightRanking()).isEqualTo(1);
        assertThat(started.clusterInfo()
                        .nodes()
                        .get(started.currentNode().id())
                        .leastAvailable()
                        .totalBytes())
                .isPositive();
        client.indices().putSettings(p -> p.index(INDEX).settings(s -> s.numberOfReplicas(1)));
        assertThat(client.cluster().allocationExplain().nodeAllocationDecisions())
                .hasSize(1);
    }
}
