package io.diagon.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.monitoring.Dashboard.Panel;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Evaluates all dashboards and alerts in a real Prometheus, on a cluster under load that loses a data node and gets it
 * back. Draws the panels into {@code target/monitoring-report.html}.
 */
@Tag("full")
class LiveMonitoringTest {
    private static final String NAME = "library";
    private static final String NAMED = "--diagon.cluster.name=" + NAME;

    /** Metrics that may be missing in this test, with the condition under which they exist. */
    private static final Map<String, String> SOMETIMES = Map.of(
            "diagon_container_memory_bytes", "where there is a control group",
            "diagon_container_memory_limit_bytes", "where it has a limit",
            "diagon_certificate_expiry_timestamp_seconds", "with security",
            "diagon_raft_snapshot_age_seconds", "after the first snapshot",
            "diagon_rest_rejected_total", "after the first refusal",
            "diagon_call_rejected_total", "after the first call that was not made",
            "jvm_gc_pause_seconds_sum", "after the first collection",
            "ALERTS", "while an alert is pending or fires");

    /**
     * Alerts that may be pending in this test, because a node was down a minute ago and the machine may be slow or its
     * disk nearly full.
     */
    private static final Set<String> EXPECTED = Set.of(
            "DiagonSearchesPartial",
            "DiagonBreakerOpen",
            "DiagonSearchSlow",
            "DiagonBulkSlow",
            "DiagonFsyncSlow",
            "DiagonDiskFillsUp",
            "DiagonDiskAboveLowWatermark",
            "DiagonDiskAboveHighWatermark",
            "DiagonDiskAboveFloodStage",
            "DiagonContainerMemoryFull");

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static Prometheus prometheus;
    private static Instant from;
    private static Instant to;

    @BeforeAll
    static void startClusterAndPrometheus() throws IOException {
        Tools.requirePrograms("prometheus");
        cluster = LocalCluster.start(1, 2, NAMED);
        prometheus = Prometheus.start(directory, targets());
        Load load = new Load(cluster.rest());
        load.createIndices();
        cluster.rest().ok("POST", "/_plugins/_sm/policies/backup", """
                {"creation": {"schedule": {"cron": {"expression": "0 0 29 2 *"}}}, \
                "snapshot_config": {"repository": "backup"}}""");
        from = Instant.now();
        loadUntilScraped(load, 12);
        cluster.killNode("data-node-1");
        Poll.until("Prometheus has scraped a partial response and the red status", () -> {
            load.searchWithMissingShards();
            return prometheus.value("sum(diagon_search_partial_total)") > 0
                    && prometheus.value("max(diagon_cluster_status)") == 2;
        });
        cluster.startNodes("data-node-1");
        load.awaitGreen();
        loadUntilScraped(load, 12);
        Poll.until("rules were evaluated", () -> prometheus.metrics().containsAll(recorded()));
        to = Instant.now();
    }

    /** The scrape configuration, with the same labels as the chart's monitors. */
    private static String targets() {
        StringBuilder yaml = new StringBuilder();
        for (String node : cluster.nodes()) {
            yaml.append(
                    """
                      - job_name: %1$s
                        honor_labels: true
                        metrics_path: /actuator/prometheus
                        static_configs: [{targets: ["127.0.0.1:%2$d"], \
                    labels: {job: diagon-%3$s, cluster: %4$s, namespace: books, pod: %1$s}}]
                    """.formatted(node, cluster.port(node, "http"), node.substring(0, node.lastIndexOf('-')), NAME));
        }
        return yaml.toString();
    }

    /** Runs the load until Prometheus has scraped the coordinator this many times. */
    private static void loadUntilScraped(Load load, int times) {
        String scrapes = "sum(count_over_time(up{job=\"diagon-coordinator\"}[10m]))";
        double before = prometheus.value(scrapes);
        double wanted = (Double.isNaN(before) ? 0 : before) + times;
        Poll.until("the load was scraped", () -> {
            load.round();
            return prometheus.value(scrapes) >= wanted;
        });
    }

    @AfterAll
    static void stop() {
        if (prometheus != null) {
            prometheus.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void dashboardsUseExistingMetrics() {
        Set<String> asked = new TreeSet<>();
        for (Dashboard board : Dashboard.all()) {
            for (Panel panel : board.charts()) {
                panel.targets().forEach(target -> asked.addAll(PromQl.metrics(target.expression())));
            }
        }
        assertThat(missing(asked)).isEmpty();
    }

    @Test
    void rulesUseExistingMetrics() {
        Set<String> asked = new TreeSet<>();
        Rule.all().forEach(rule -> asked.addAll(PromQl.metrics(rule.expression())));
        assertThat(missing(asked)).isEmpty();
    }

    private static Set<String> missing(Set<String> asked) {
        Set<String> missing = new TreeSet<>(asked);
        missing.removeAll(prometheus.metrics());
        missing.removeAll(SOMETIMES.keySet());
        return missing;
    }

    @Test
    void everyRuleCanBeEvaluated() {
        assertThat(prometheus.brokenRules()).isEmpty();
    }

    @Test
    void noUnexpectedAlertIsActiveWhenTheNodeIsBack() {
        Set<String> waiting = prometheus.values("ALERTS", "alertname");
        waiting.removeAll(EXPECTED);
        assertThat(waiting).isEmpty();
    }

    @Test
    void everyPanelShowsData() throws IOException {
        List<String> empty = new ArrayList<>();
        Report report = new Report(from, to);
        for (Dashboard board : Dashboard.all()) {
            report.board(board);
            for (Panel panel : board.panels()) {
                List<Report.Curve> curves = curves(panel);
                report.panel(panel, curves);
                if (curves.isEmpty() && !panel.type().equals("row")) {
                    empty.add(panel.toString());
                }
            }
        }
        report.write(Repository.ROOT.resolve("testing/cluster/target/monitoring-report.html"));
        assertThat(empty).isEmpty();
    }

    private static List<Report.Curve> curves(Panel panel) {
        List<Report.Curve> curves = new ArrayList<>();
        for (Panel.Target target : panel.targets()) {
            String expression = target.expression()
                    .replace("$cluster", NAME)
                    .replace("$namespace", ".*")
                    .replace("$node", ".*")
                    .replace("$__rate_interval", "5s")
                    .replace("$__range", "1m");
            for (Prometheus.Series series : prometheus.range(expression, from, to)) {
                curves.add(new Report.Curve(Report.legend(target.legend(), series.labels()), series));
            }
        }
        return curves;
    }

    private static Set<String> recorded() {
        Set<String> names = new TreeSet<>();
        Rule.all().stream().filter(rule -> !rule.isAlert()).map(Rule::name).forEach(names::add);
        return names;
    }
}
