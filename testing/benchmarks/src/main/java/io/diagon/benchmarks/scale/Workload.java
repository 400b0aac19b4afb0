package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.rest.LogLines;
import java.util.List;
import java.util.SplittableRandom;

/** Requests of one shape. Each placeholder of the template gets a random value, so no cache has the answer. */
record Workload(Kind kind, String name, String template) {
    enum Kind {
        HITS,
        AGGREGATION,
        SCROLL,
        SQL
    }

    /** The name of the aggregations whose values are approximate. */
    static final String ESTIMATE = "estimate";

    static final int SCROLL_PAGES = 10;
    private static final int SCROLL_DOCUMENTS = SCROLL_PAGES * 1000;

    static final List<Workload> ALL = List.of(
            new Workload(Kind.HITS, "ten hits of a word", "{'query': {'match': {'message': '$word'}}}"),
            new Workload(
                    Kind.HITS,
                    "newest 500 of a word",
                    "{'query': {'match': {'message': '$word'}}, 'size': 500, 'sort': {'@timestamp': 'desc'}}"),
            buckets(
                    "hours and their statistics",
                    "'date_histogram': {'field': '@timestamp', 'fixed_interval': '1h'}",
                    "bytes",
                    "'stats': {'field': 'http.bytes'}"),
            buckets(
                    "1,000 terms with a mean",
                    "'terms': {'field': 'host.name', 'size': 1000}",
                    "bytes",
                    "'avg': {'field': 'http.bytes'}"),
            buckets(
                    "100 terms with percentiles",
                    "'terms': {'field': 'host.name', 'size': 100}",
                    ESTIMATE,
                    "'percentiles': {'field': 'http.bytes'}"),
            buckets(
                    "services with cardinality",
                    "'terms': {'field': 'service.name', 'size': 30}",
                    ESTIMATE,
                    "'cardinality': {'field': 'host.id'}"),
            new Workload(
                    Kind.SCROLL,
                    "scroll, 10,000 documents",
                    "{'size': 1000, 'sort': '_doc', 'query': {'range': {'@timestamp': {'gte': $from, 'lt': $to}}}}"),
            sql("top of many groups", """
                    select `host.name`, `http.millis`, count(*) n from $index where `http.millis` < $millis \
                    group by 1, 2 order by n desc, 1, 2 limit 10"""),
            sql("distinct count", "select count(distinct `trace.id`) from $index where `http.millis` < $millis"),
            sql("last row of each host", """
                    select count(*), sum(b) from (select `http.bytes` b, row_number() over (partition by `host.name` \
                    order by `@timestamp` desc) r from $index where `http.millis` < $millis) x where r = 1"""),
            sql("join on a unique key", """
                    select count(*) from $index a join $index b on a.`trace.id` = b.`trace.id` \
                    where a.`http.millis` < $millis"""));

    private static Workload buckets(String name, String buckets, String metricName, String metric) {
        return new Workload(Kind.AGGREGATION, name, """
                {'size': 0, 'query': {'range': {'http.millis': {'lt': $millis}}},
                 'aggs': {'a': {%s, 'aggs': {'%s': {%s}}}}}""".formatted(buckets, metricName, metric));
    }

    private static Workload sql(String name, String statement) {
        return new Workload(Kind.SQL, "SQL: " + name, "{'query': '" + statement + "'}");
    }

    /** The same requests, but each shard returns all of its terms. Only then do counts not depend on the shards. */
    Workload withExactTerms() {
        return new Workload(
                kind, name, template.replace("'terms': {", "'terms': {'shard_size': " + 2 * LogLines.HOSTS + ", "));
    }

    /** Returns the body of a request. At least 95 % of the lines are below {@code $millis}. */
    String draw(String index, int documents, SplittableRandom random) {
        long from = LogLines.START_MILLIS
                + random.nextInt(Math.max(1, documents - SCROLL_DOCUMENTS)) * LogLines.STEP_MILLIS;
        return template.replace("$index", index)
                .replace("$word", LogLines.word(LogLines.skewed(random, LogLines.WORDS)))
                .replace("$millis", Integer.toString(random.nextInt(2050, 3000)))
                .replace("$from", Long.toString(from))
                .replace("$to", Long.toString(from + SCROLL_DOCUMENTS * LogLines.STEP_MILLIS))
                .replace('\'', '"');
    }
}
