package io.diagon.comparison;

import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.declaration.Declaration;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.query.QueryParser;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.UsesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends each declared member and value of the queries and aggregations to Diagon and to OpenSearch. */
@UsesCluster(dataNodes = 1)
class DeclaredTypesTest {
    private static final SearchAnswers ANSWERS = new SearchAnswers(1e-6);
    /** OpenSearch lacks them, or has them in plugins. */
    private static final Set<String> ONLY_OURS = Set.of("string_stats", "geohex_grid", "expr", "knn", "hybrid");

    /** They need a model, a stored function, or a {@code span_near} around them. Their own tests send them. */
    private static final Set<String> DEPENDENT = Set.of("neural", "udf", "span_gap");

    private static BothServers servers;

    private final DifferenceReport report = new DifferenceReport();

    @BeforeAll
    static void fill(LocalCluster cluster) {
        servers = BothServers.of(cluster);
        servers.ok("PUT", "/shop", """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 0}, "mappings": {"properties": {
                  "price": {"type": "double"}, "stock": {"type": "long"}, "tag": {"type": "keyword"},
                  "title": {"type": "text"}, "sold": {"type": "date"}, "place": {"type": "geo_point"},
                  "address": {"type": "ip"}, "offers": {"type": "nested"}, "rank": {"type": "rank_feature"},
                  "wish": {"type": "percolator"},
                  "kind": {"type": "join", "relations": {"product": "review"}}}}}""");
        servers.diagon().put("/shop/_mapping", """
                {"properties": {"vector": {"type": "knn_vector", "dimension": 2}}}""");
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < 33; id++) {
            bulk.append("""
                    {"index": {"_id": "%1$d"}}
                    {"price": %2$d.5, "stock": %3$d, "tag": "t%4$d", "title": "t%4$d new", "sold": "2024-01-%5$02d", \
                    "place": "%4$d.5,%1$d.5", "address": "10.0.0.%1$d", "offers": [{"n": 1}], "kind": "product"}
                    """.formatted(id, id * id % 61, id % 3, id % 4, 1 + id * id % 11));
        }
        servers.bulk("/shop", bulk + """
                {"index": {"_id": "review", "routing": "1"}}
                {"stock": 1, "rank": 3, "wish": {"term": {"tag": "t1"}}, "kind": {"name": "review", "parent": "1"}}
                """);
    }

    @Test
    void eachMemberOfAnAggregationHasTheEffectThatItHasInOpenSearch() {
        for (AggregationType type : AggregationParser.types()) {
            bodies(type).forEach(body -> compare(type, placed(type, body)));
        }
        report.verify("declared-members");
    }

    @Test
    void eachMemberOfAQueryHasTheEffectThatItHasInOpenSearch() {
        for (QueryType type : QueryParser.types()) {
            for (String body : DEPENDENT.contains(type.name()) ? List.<String>of() : bodies(type)) {
                String search =
                        "{\"size\": 40, \"_source\": false, \"query\": {\"%s\": %s}}".formatted(type.name(), body);
                BothServers.Answers answers = servers.send("POST", "/shop/_search", search);
                if (body.equals(type.example())
                        || ONLY_OURS.contains(type.name())
                        || !isRefusedByBoth(answers)) { // a member may contradict the example
                    compare(type, answers);
                }
            }
        }
        report.verify("declared-queries");
    }

    /** The example of the type, alone and with each example of each member. */
    private static List<String> bodies(Declaration type) {
        List<String> bodies = new ArrayList<>(List.of(type.example()));
        for (Members.Member member : type.members()) {
            for (String value : member.type().examples()) {
                JsonNode body = JsonMapper.shared().readTree(type.example());
                ObjectNode members =
                        (ObjectNode) (type.isOnField() ? body.iterator().next() : body);
                members.set(member.name(), JsonMapper.shared().readTree(value));
                bodies.add(body.toString());
            }
        }
        return bodies;
    }

    /** With a size below the number of terms, the engine orders the buckets too. */
    @Test
    void eachValueOrdersBucketsAndHasAPath() {
        for (Metric metric : Metrics.ofShards()) {
            for (String value : metric.valueNames()) {
                String own = placed(metric.type(), metric.type().example());
                compare(metric.type(), """
                        "tags": {"terms": {"field": "tag"}, "aggs": {%s}},
                        "sum": {"sum_bucket": {"buckets_path": "tags>a.%s"}}""".formatted(own, value));
                BothServers.Answers ordered = search("""
                        "tags": {"terms": {"field": "tag", "size": 2, "shard_size": 2, "order": {"a.%s": "desc"}},
                                 "aggs": {%s}}""".formatted(value, own));
                if (!isRefusedByBoth(ordered)) {
                    compare(metric.type(), ordered);
                }
            }
        }
        report.verify("declared-values");
    }

    /** Returns the aggregation {@code a}, with the parent or the sibling that it needs. */
    private static String placed(AggregationType type, String body) {
        String own = "\"a\": {\"%s\": %s}".formatted(type.name(), body);
        String days = """
                "days": {"date_histogram": {"field": "sold", "calendar_interval": "day"},
                         "aggs": {"total": {"sum": {"field": "price"}}%s}}%s""";
        if (Metrics.pipelines().stream().anyMatch(pipeline -> pipeline.type().equals(type))) {
            return body.contains("days>") ? days.formatted("", ", " + own) : days.formatted(", " + own, "");
        }
        return type.name().equals("reverse_nested")
                ? "\"offers\": {\"nested\": {\"path\": \"offers\"}, \"aggs\": {" + own + "}}"
                : own;
    }

    private void compare(AggregationType type, String aggregations) {
        compare(type, search(aggregations));
    }

    private static boolean isRefusedByBoth(BothServers.Answers answers) {
        return answers.theirs().status() == 400 && answers.ours().status() == 400;
    }

    private static BothServers.Answers search(String aggregations) {
        return servers.send("POST", "/shop/_search?typed_keys=true", """
                {"size": 0, "query": {"bool": {"must_not": {"term": {"tag": "t3"}}}}, \
                "aggs": {%s}}""".formatted(aggregations));
    }

    private void compare(Declaration type, BothServers.Answers answers) {
        if (answers.ours().status() != 200) {
            report.add("the example is refused", answers);
        } else if (!ONLY_OURS.contains(type.name())) {
            report.add(ANSWERS.difference(answers.theirs(), answers.ours()), answers);
        }
    }
}
