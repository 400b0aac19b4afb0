package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.comparison.generators.RandomAnalysis;
import io.diagon.comparison.generators.RandomDates;
import io.diagon.comparison.generators.RandomGraphSearches;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.migration.compare.AnswerComparison;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Diagon and OpenSearch make the same tokens of texts and the same instants of dates, or both refuse. */
@UsesCluster(dataNodes = 1)
class AnalysisComparisonTest {
    private static BothServers servers;

    private final DifferenceReport report = new DifferenceReport();

    @BeforeAll
    static void start(LocalCluster cluster) {
        servers = BothServers.of(cluster);
    }

    @Test
    void ofEachComponentAlone() {
        RandomAnalysis analysis = new RandomAnalysis(random("alone"));
        for (String kind : List.of("analyzer", "tokenizer", "char_filter", "filter")) {
            for (String type : RandomAnalysis.types(kind)) {
                for (int i = 0; i < Suite.volume(1, 20); i++) {
                    compare("POST", "/_analyze", analysis.alone(kind, type));
                }
            }
        }
        report.verify("components");
    }

    @Test
    void ofChains() {
        RandomAnalysis analysis = new RandomAnalysis(random("chains"));
        int chains = Suite.volume(80, 10_000);
        int answered = 0;
        for (int i = 0; i < chains; i++) {
            answered += compare("POST", "/_analyze", analysis.chain()) ? 1 : 0;
        }
        report.verify("chains");
        assertThat(answered).isGreaterThan(chains / 2);
    }

    @Test
    void ofTheAnalyzersOfIndices() {
        RandomAnalysis analysis = new RandomAnalysis(random("indices"));
        List<String> types =
                new ArrayList<>(Suite.isFull() ? RandomAnalysis.types("analyzer") : List.of("french", "pattern"));
        while (types.size() < Suite.volume(6, 200)) {
            types.add("custom");
        }
        for (String type : types) {
            BothServers.Answers created = servers.send("PUT", "/analyzed", analysis.index(type));
            if (created.theirs().status() == 200 != (created.ours().status() == 200)
                    || created.ours().status() == 500) {
                report.add("status", created);
            }
            for (int i = 0; i < 5 && created.theirs().status() == 200; i++) {
                compare("POST", "/analyzed/_analyze", analysis.requestToIndex());
            }
            servers.send("DELETE", "/analyzed", "");
        }
        report.verify("analyzers");
    }

    @Test
    void ofSearchesWithGraphsOfTokens() {
        RandomGraphSearches searches = new RandomGraphSearches(random("graphs"));
        SearchAnswers comparison = new SearchAnswers(AnswerComparison.EXACT);
        for (int round = 0; round < Suite.volume(1, 8); round++) {
            servers.ok("PUT", "/graphs", searches.index());
            StringBuilder bulk = new StringBuilder();
            for (int id = 0; id < 360; id++) {
                bulk.append("{\"index\":{\"_id\":\"%d\"}}\n%s\n".formatted(id, searches.document(id)));
            }
            compare("POST", "/graphs/_bulk?refresh=true&filter_path=items.*.status", bulk.toString());
            // A refused document counts in the statistics until a merge removes it.
            servers.ok("POST", "/graphs/_forcemerge?max_num_segments=1", "");
            servers.ok("POST", "/graphs/_refresh", "");
            for (int i = 0; i < Suite.volume(50, 400); i++) {
                BothServers.Answers answers = servers.send("POST", "/graphs/_search", searches.next());
                report.add(comparison.difference(answers.theirs(), answers.ours()), answers);
            }
            servers.ok("DELETE", "/graphs", "");
        }
        report.verify("graphs");
    }

    @Test
    void ofDates() {
        RandomDates dates = new RandomDates(random("dates"));
        servers.ok("PUT", "/dates", dates.index());
        List<String> documents = new ArrayList<>();
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id * dates.fields() < Suite.volume(5_000, 100_000); id++) {
            documents.add(dates.document(id));
            bulk.append("{\"index\":{\"_id\":\"%d\"}}\n%s\n".formatted(id, documents.getLast()));
        }
        servers.bulk("/dates", bulk.toString());
        assertThat(compareDates("d*", ", \"format\": \"epoch_millis\"", documents.size()))
                .isTrue();
        if (!compareDates("d*", "", documents.size())) {
            assertThat(IntStream.range(0, dates.fields())
                            .filter(field -> !compareDates("d" + field, "", documents.size())))
                    .hasSizeLessThan(dates.fields() / 10);
        }
        for (int i = 0; i < Suite.volume(100, 3000); i++) {
            compare("POST", "/dates/_count?filter_path=count", dates.range());
        }
        report.verify("dates");
    }

    @Test
    void ofAggregationsWithTheFormatAndLocaleOfTheirField() {
        servers.ok("PUT", "/formats", """
            {"mappings": {"properties": {"day": {"type": "date", "format": "d MMMM yyyy", "locale": "de"}, \
            "time": {"type": "date_nanos"}}}}""");
        servers.bulk("/formats", """
            {"index": {}}
            {"day": "3 März 2024", "time": "2024-03-02T20:15"}
            {"index": {}}
            {"day": "9 Mai 2024", "time": "2024-03-02T20:15:01.123456789Z"}
            """);
        compare("POST", "/formats/_search?filter_path=aggregations,hits.hits.fields", """
            {"sort": "day", "docvalue_fields": ["time"], "aggs": {
              "bounds": {"date_histogram": {"field": "day", "calendar_interval": "month", \
            "extended_bounds": {"min": "1 März 2024||-1M", "max": "1 Juni 2024"}}},
              "named": {"date_histogram": {"field": "day", "calendar_interval": "month", "format": "MMMM yyyy", \
            "hard_bounds": {"min": "März 2024", "max": "Mai 2024"}}},
              "pages": {"composite": {"sources": {"d": {"date_histogram": {"field": "day", "calendar_interval": "day", \
            "format": "d MMMM"}}}}}}}""");
        report.verify("formats");
    }

    /** Returns false if OpenSearch fails, because a format cannot print one of its values, such as a negative year. */
    private boolean compareDates(String fields, String format, int documents) {
        BothServers.Answers answers = servers.send("POST", "/dates/_search", """
                {"size": 1000, "sort": "number", "_source": "%s",
                 "docvalue_fields": [{"field": "%1$s"%s}]}""".formatted(fields, format));
        if (answers.theirs().text().contains("cannot be printed")) {
            assertThat(answers.ours().status()).as(answers.ours().text()).isLessThan(500);
            return false;
        }
        JsonNode theirs = answers.theirs().json().at("/hits/hits");
        JsonNode ours = answers.ours().json().at("/hits/hits");
        assertThat(theirs.size()).as(answers.theirs().text()).isEqualTo(documents);
        JsonNode mapping = servers.diagon().get("/dates/_mapping").at("/dates/mappings/properties");
        for (int i = 0; i < theirs.size(); i++) {
            for (String field : theirs.get(i).get("_source").propertyNames()) {
                JsonNode expected = theirs.get(i).path("fields").path(field);
                JsonNode found = ours.path(i).path("fields").path(field);
                if (!expected.equals(found)) {
                    report.add("%s in %s: OpenSearch %s, Diagon %s"
                            .formatted(theirs.get(i).get("_source").get(field), mapping.get(field), expected, found));
                }
            }
        }
        return true;
    }

    /** Returns whether OpenSearch has answered. It refuses some requests with status 500, and Diagon all with 400. */
    private boolean compare(String method, String path, String body) {
        BothServers.Answers answers = servers.send(method, path, body);
        boolean isAnswered = answers.theirs().status() == 200;
        int refusal = KnownDifferences.isAvoided("failing-analyzers")
                ? 400
                : answers.theirs().status();
        if (isAnswered
                ? !answers.theirs().json().equals(answers.ours().json())
                : answers.ours().status() != refusal) {
            report.add("response", answers);
        }
        return isAnswered;
    }

    private static RandomSource random(String name) {
        return RandomSource.avoidingDifferences(Suite.seed() + name.hashCode());
    }
}
