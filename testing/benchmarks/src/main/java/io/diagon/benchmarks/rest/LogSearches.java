package io.diagon.benchmarks.rest;

import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The kinds of searches over {@link LogLines}. Each placeholder gets a random value. */
record LogSearches(long documents) {
    record Kind(String name, String template) {}

    static final String DASHBOARD = """
            {"sort": {"@timestamp": "desc"}, "aggs": {"hosts": {"terms": {"field": "host.name"}},
             "hours": {"date_histogram": {"field": "@timestamp", "fixed_interval": "1h"}}}}""";

    static final List<Kind> KINDS = List.of(
            hits("term", "{'term': {'host.name': '$host'}}", "'_score'"),
            hits("time range", "$period", "'_score'"),
            hits("number range", "$large", "'_score'"),
            hits(
                    "term and range",
                    "{'bool': {'filter': [{'term': {'service.name': '$service'}}, $large]}}",
                    "'_score'"),
            hits("term or range", "{'bool': {'should': [{'term': {'host.name': '$host'}}, $large]}}", "'_score'"),
            hits("words", "{'query_string': {'query': 'message:($word $word $word)'}}", "'_score'"),
            hits("filtered words", "{'bool': {'filter': [$period, {'match': {'message': '$word'}}]}}", "'_score'"),
            hits("phrase", "{'match_phrase': {'message': '$word $word'}}", "{'@timestamp': 'desc'}"),
            hits("newest of a service", "{'term': {'service.name': '$service'}}", "{'@timestamp': 'desc'}"),
            hits("newest in a period", "$period", "{'@timestamp': 'desc'}"),
            hits("oldest in a period", "$period", "{'@timestamp': 'asc'}"),
            hits("sort by a number", "{'term': {'service.name': '$service'}}", "{'http.bytes': 'desc'}"),
            hits("sort by a keyword", "$period", "{'trace.id': 'asc'}"),
            new Kind("search after", "{'sort': {'@timestamp': 'desc'}, 'search_after': [$time]}"),
            new Kind("page of 1,000", "{'size': 1000, 'sort': '@timestamp', 'search_after': [$time]}"),
            new Kind(
                    "collapse", "{'query': {'match': {'message': '$word $word'}}, 'collapse': {'field': 'host.name'}}"),
            buckets("hours", "'date_histogram': {'field': '@timestamp', 'calendar_interval': 'hour'}"),
            buckets(
                    "hours with metrics",
                    "'date_histogram': {'field': '@timestamp', 'fixed_interval': '1h'}, 'aggs': {'b': {'avg': "
                            + "{'field': 'http.millis'}}, 'c': {'max': {'field': 'http.millis'}}}"),
            buckets("auto histogram", "'auto_date_histogram': {'field': '@timestamp', 'buckets': 20}"),
            buckets("ranges", "'range': {'field': 'http.bytes', 'ranges': [{'to': $bytes}, {'from': $bytes}]}"),
            buckets(
                    "terms",
                    "'terms': {'field': 'service.name', 'shard_size': 100}, 'aggs': {'b': {'avg': {'field': "
                            + "'http.millis'}}}"),
            buckets(
                    "multi terms",
                    "'multi_terms': {'shard_size': 1000, 'terms': [{'field': 'service.name'}, {'field': "
                            + "'cloud.zone'}]}"),
            buckets(
                    "composite",
                    "'composite': {'sources': [{'s': {'terms': {'field': 'service.name'}}}, {'h': {'terms': "
                            + "{'field': 'host.name'}}}]}"),
            buckets(
                    "composite of days",
                    "'composite': {'sources': [{'d': {'date_histogram': {'field': '@timestamp', "
                            + "'calendar_interval': 'day'}}}]}"),
            buckets("cardinality", "'cardinality': {'field': 'host.name'}"));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$([a-z]+)");

    private static Kind hits(String name, String query, String sort) {
        return new Kind(name, "{'query': " + query + ", 'sort': " + sort + "}");
    }

    private static Kind buckets(String name, String aggregation) {
        return new Kind(name, "{'size': 0, 'query': $period, 'aggs': {'a': {" + aggregation + "}}}");
    }

    String draw(Kind kind, SplittableRandom random) {
        return PLACEHOLDER
                .matcher(kind.template())
                .replaceAll(found -> value(found, random))
                .replace('\'', '"');
    }

    private String value(MatchResult placeholder, SplittableRandom random) {
        long span = documents * LogLines.STEP_MILLIS;
        long time = LogLines.START_MILLIS + random.nextLong(span);
        return switch (placeholder.group(1)) {
            case "host" -> "host-" + random.nextInt(LogLines.HOSTS);
            case "service" -> "service-" + random.nextInt(LogLines.SERVICES);
            case "word" -> LogLines.word(LogLines.skewed(random, LogLines.WORDS));
            case "bytes" -> String.valueOf(random.nextInt(100_000));
            case "large" -> "{'range': {'http.bytes': {'gte': " + random.nextInt(100_000) + "}}}";
            case "time" -> String.valueOf(time);
            case "period" ->
                "{'range': {'@timestamp': {'gte': " + (time - random.nextLong(span)) + ", 'lt': " + time + "}}}";
            default -> throw new IllegalArgumentException(placeholder.group());
        };
    }
}
