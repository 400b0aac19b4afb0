package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the metrics of the services with the documentation, in both directions. */
class MetricsCatalogueTest {
    /** Some metrics appear only after the first heartbeat or disk check. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String SECRET = "indexnamedbyauser";

    @TempDir
    static Path directory;

    private static StandaloneCluster addresses;
    private static StandaloneApplication cluster;
    private static MetricsCatalogue catalogue;

    @BeforeAll
    static void startCluster() throws Exception {
        catalogue = MetricsCatalogue.read();
        addresses = StandaloneCluster.in(directory);
        cluster = StandaloneApplication.start(addresses.arguments());
        RestClient index = new RestClient(addresses.coordinator() + "/" + SECRET);
        index.ok("PUT", "/_doc/1?refresh=true", "{\"count\":1}");
        index.ok("POST", "/_search", "{\"aggs\":{\"sum\":{\"sum\":{\"field\":\"count\"}}}}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theCoordinatorReportsTheDocumentedMetrics() throws Exception {
        checkOwnMetrics(addresses.coordinator(), "Coordinator");
    }

    @Test
    void theMasterReportsTheDocumentedMetrics() throws Exception {
        checkOwnMetrics(addresses.master(), "Master");
    }

    @Test
    void theDataNodeReportsTheDocumentedMetrics() throws Exception {
        checkOwnMetrics(addresses.dataNode(), "Data node");
    }

    @Test
    void theCoordinatorReportsOpenSearchMetrics() throws Exception {
        checkOpenSearchMetrics(addresses.coordinator(), "Coordinator: the cluster");
    }

    @Test
    void theDataNodeReportsOpenSearchMetrics() throws Exception {
        checkOpenSearchMetrics(addresses.dataNode(), "Data node: its copies");
    }

    private static void checkOwnMetrics(String service, String heading) throws Exception {
        checkMetrics(
                service + "/actuator/prometheus",
                catalogue.entries("All services", heading),
                Set.of("cluster", "node"),
                "diagon_",
                "aggregation_merge_");
    }

    private static void checkOpenSearchMetrics(String service, String heading) throws Exception {
        checkMetrics(
                service + "/_prometheus/metrics",
                catalogue.entries(heading, "Coordinator and data node: the process"),
                Set.of("cluster"),
                "opensearch_");
    }

    private static void checkMetrics(
            String uri, Map<String, MetricsCatalogue.Entry> expected, Set<String> common, String... prefixes)
            throws Exception {
        RestClient metrics = new RestClient(uri);
        long end = System.nanoTime() + TIMEOUT.toNanos();
        Scrape scrape = Scrape.parse(metrics.text("GET", "", ""), prefixes);
        while (!missing(scrape, expected).isEmpty() && System.nanoTime() - end < 0) {
            scrape = Scrape.parse(metrics.text("GET", "", ""), prefixes);
        }
        assertThat(missing(scrape, expected)).as("documented but not reported").isEmpty();
        Set<String> unknown = new TreeSet<>(scrape.types().keySet());
        unknown.removeAll(expected.keySet());
        assertThat(unknown).as("reported but not documented").isEmpty();
        scrape.types()
                .forEach((name, type) ->
                        assertThat(type).as(name).isEqualTo(expected.get(name).type()));
        scrape.labelNames().forEach((name, samples) -> {
            Set<String> labels = new TreeSet<>(expected.get(name).labels());
            labels.addAll(common);
            assertThat(samples).as(name).containsExactly(labels);
        });
        assertThat(scrape.labelValues()).noneMatch(value -> value.contains(SECRET));
    }

    private static Set<String> missing(Scrape scrape, Map<String, MetricsCatalogue.Entry> expected) {
        Set<String> missing = new TreeSet<>();
        expected.values().stream()
                .filter(entry -> !entry.optional())
                .map(MetricsCatalogue.Entry::name)
                .filter(name -> !scrape.types().containsKey(name))
                .forEach(missing::add);
        return missing;
    }

    /** The tables in {@code docs/reference/metrics.md}, by heading. */
    private static final class MetricsCatalogue {
        private static final Path FILE = Repository.ROOT.resolve("docs/reference/metrics.md");
        private static final Pattern WORD = Pattern.compile("`([^`]+)`");

        /**
         * A row of a table.
         *
         * @param optional whether the row says that the metric can be absent
         */
        record Entry(String name, String type, Set<String> labels, boolean optional) {}

        private final Map<String, List<Entry>> tables = new LinkedHashMap<>();

        static MetricsCatalogue read() throws IOException {
            MetricsCatalogue catalogue = new MetricsCatalogue();
            String heading = "";
            for (String line : Files.readAllLines(FILE)) {
                if (line.startsWith("#")) {
                    heading = line.replaceFirst("^#+ ", "");
                } else if (line.startsWith("| `")) {
                    catalogue
                            .tables
                            .computeIfAbsent(heading, table -> new ArrayList<>())
                            .add(entry(List.of(line.split("\\|", -1))));
                }
            }
            return catalogue;
        }

        /**
         * @param cells the first and the last are empty. The tables of OpenSearch metrics have no type column, since
         *     all are gauges.
         */
        private static Entry entry(List<String> cells) {
            boolean typed = cells.size() == 6;
            Set<String> labels = words(cells.get(typed ? 3 : 2));
            String type = typed ? cells.get(2).replaceFirst(",.*", "").trim() : "gauge";
            return new Entry(
                    words(cells.get(1)).iterator().next(),
                    type,
                    labels,
                    cells.get(cells.size() - 2).contains("absent"));
        }

        private static Set<String> words(String cell) {
            Set<String> words = new TreeSet<>();
            Matcher matcher = WORD.matcher(cell);
            while (matcher.find()) {
                words.add(matcher.group(1));
            }
            return words;
        }

        /** The metrics under these headings by name, including the {@code _max} gauge of each histogram. */
        Map<String, Entry> entries(String... headings) {
            Map<String, Entry> entries = new TreeMap<>();
            for (String heading : headings) {
                for (Entry entry : tables.getOrDefault(heading, List.of())) {
                    entries.put(entry.name(), entry);
                    if (entry.type().equals("histogram")) {
                        String max = entry.name() + "_max";
                        entries.put(max, new Entry(max, "gauge", entry.labels(), entry.optional()));
                    }
                }
            }
            return entries;
        }
    }

    /** A parsed Prometheus response: the type of each metric, and the label names and values of its samples. */
    private record Scrape(
            Map<String, String> types, Map<String, Set<Set<String>>> labelNames, Set<String> labelValues) {
        private static final Pattern SAMPLE = Pattern.compile("^([a-zA-Z_:]+)(?:\\{(.*)})? (\\S+)$");
        private static final Pattern LABEL = Pattern.compile("([a-zA-Z_]+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

        /** @param prefixes only metrics with these prefixes are parsed */
        static Scrape parse(String text, String... prefixes) {
            Map<String, String> types = new TreeMap<>();
            Map<String, Set<Set<String>>> names = new HashMap<>();
            Set<String> values = new TreeSet<>();
            String family = "";
            for (String line : text.lines().toList()) {
                if (line.startsWith("# TYPE ")) {
                    String[] words = line.split(" ", -1);
                    family = words[2];
                    if (hasPrefix(family, prefixes)) {
                        types.put(family, words[3]);
                    }
                } else if (!line.startsWith("#") && hasPrefix(family, prefixes)) {
                    Matcher sample = SAMPLE.matcher(line);
                    if (sample.matches() && sample.group(2) != null) {
                        names.computeIfAbsent(family, unseen -> new HashSet<>()).add(labels(sample.group(2), values));
                    }
                }
            }
            return new Scrape(types, names, values);
        }

        private static boolean hasPrefix(String family, String... prefixes) {
            for (String prefix : prefixes) {
                if (family.startsWith(prefix)) {
                    return true;
                }
            }
            return false;
        }

        private static Set<String> labels(String text, Set<String> values) {
            Set<String> names = new TreeSet<>();
            Matcher label = LABEL.matcher(text);
            while (label.find()) {
                if (!label.group(1).equals("le")) {
                    names.add(label.group(1));
                    values.add(label.group(2));
                }
            }
            return names;
        }
    }
}
