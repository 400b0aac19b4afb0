package io.diagon.comparison;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares date histograms of the hours around a change of the clocks. */
@UsesCluster(dataNodes = 1)
class ClockChangeComparisonTest {
    /** In 2010, their clocks changed at night, at midnight, a minute after it, at 2:45, and by half an hour. */
    private static final List<String> ZONES = List.of(
            "Europe/Berlin",
            "America/Sao_Paulo",
            "America/Havana",
            "America/St_Johns",
            "Pacific/Chatham",
            "Australia/Lord_Howe");

    private static final List<String> AGGREGATIONS = List.of(
            "{'date_histogram': {%s}}",
            "{'date_histogram': {%s, 'offset': '+20m'}}",
            "{'composite': {'size': 200, 'sources': [{'at': {'date_histogram': {%s}}}]}}");
    private static final int SPREAD_SECONDS = 3 * 3600;

    private final Random random = new Random(Suite.seed());
    private final DifferenceReport report = new DifferenceReport();

    @Test
    void theBucketsAreThoseOfOpenSearch(LocalCluster cluster) {
        BothServers servers = BothServers.of(cluster);
        servers.ok("PUT", "/clocks", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0},
                 "mappings": {"properties": {"at": {"type": "date"}, "change": {"type": "long"}}}}""");
        for (String zone : ZONES.subList(Suite.volume(3, 0), ZONES.size())) {
            Instant change = Instant.parse("2010-01-01T00:00:00Z");
            for (int season = 0; season < 2; season++) {
                change = ZoneId.of(zone).getRules().nextTransition(change).getInstant();
                compare(servers, zone, change.getEpochSecond());
            }
        }
        report.verify("clock-changes");
    }

    private void compare(BothServers servers, String zone, long change) {
        servers.bulk(
                "/clocks",
                random.longs(40, change - SPREAD_SECONDS, change + SPREAD_SECONDS)
                        .mapToObj(at -> "{\"index\": {\"_id\": \"%d\"}}\n{\"at\": %<d000, \"change\": %d}\n"
                                .formatted(at, change))
                        .collect(Collectors.joining()));
        for (String interval : List.of("30m", "1h", random.nextInt(5, 200) + "m", "1d", "hour", "day")) {
            String source = "'field': 'at', 'time_zone': '%s', '%s_interval': '%s'"
                    .formatted(zone, Character.isDigit(interval.charAt(0)) ? "fixed" : "calendar", interval);
            for (String aggregation : AGGREGATIONS) {
                String body = "{'size': 0, 'query': {'term': {'change': %d}}, 'aggs': {'a': %s}}"
                        .formatted(change, aggregation.formatted(source));
                BothServers.Answers answers = servers.send("POST", "/clocks/_search", body.replace('\'', '"'));
                report.add(new SearchAnswers(0).difference(answers.theirs(), answers.ours()), answers);
            }
        }
    }
}
