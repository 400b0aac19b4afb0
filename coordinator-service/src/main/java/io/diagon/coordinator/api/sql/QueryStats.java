package io.diagon.coordinator.api.sql;

import io.diagon.sql.syntax.Language;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** Counts the requests of SQL and PPL on this coordinator, under the names of OpenSearch's plugin. Thread-safe. */
final class QueryStats {
    private static final String REQUESTS = "request";
    private static final String CURSORS = "default_cursor_request";
    private static final String CLIENT_ERRORS = "failed_request_count_cuserr";
    private static final String SERVER_ERRORS = "failed_request_count_syserr";
    private static final String REJECTIONS = "failed_request_count_cb";

    private final InstantSource clock;
    private final IntSupplier intervalSeconds;
    private final Map<String, Long> totals = new HashMap<>();
    private Map<String, Long> ofThisInterval = new HashMap<>();
    private Map<String, Long> ofLastInterval = Map.of();
    private long interval;

    QueryStats(InstantSource clock, IntSupplier intervalSeconds) {
        this.intervalSeconds = intervalSeconds;
        this.clock = clock;
    }

    void countRequest(Language language) {
        count(language, REQUESTS);
    }

    void countCursor(Language language) {
        count(language, CURSORS);
    }

    void countFailure(Language language, int status) {
        count(language, status == 429 ? REJECTIONS : status < 500 ? CLIENT_ERRORS : SERVER_ERRORS);
    }

    private synchronized void count(Language language, String event) {
        advance();
        totals.merge(name(language, event), 1L, Long::sum);
        ofThisInterval.merge(name(language, event), 1L, Long::sum);
    }

    private static String name(Language language, String event) {
        return language == Language.PPL ? "ppl_" + event : event;
    }

    private void advance() {
        long now = clock.instant().getEpochSecond() / intervalSeconds.getAsInt();
        if (now != interval) {
            ofLastInterval = now == interval + 1 ? ofThisInterval : Map.of();
            ofThisInterval = new HashMap<>();
            interval = now;
        }
    }

    /** A total is since the start of the node, and a count is of the last whole interval. */
    synchronized Map<String, Long> values() {
        advance();
        Map<String, Long> values = new TreeMap<>();
        for (Language language : Language.values()) {
            Stream.of(REQUESTS, CURSORS).map(event -> name(language, event)).forEach(name -> {
                values.put(name + "_total", totals.getOrDefault(name, 0L));
                values.put(name + "_count", ofLastInterval.getOrDefault(name, 0L));
            });
            Stream.of(CLIENT_ERRORS, SERVER_ERRORS, REJECTIONS)
                    .map(event -> name(language, event))
                    .forEach(name -> values.put(name, ofLastInterval.getOrDefault(name, 0L)));
        }
        return values;
    }
}
