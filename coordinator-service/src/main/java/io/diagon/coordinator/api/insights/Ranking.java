package io.diagon.coordinator.api.insights;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The most expensive searches by one metric, in windows of fixed length. Thread-safe. Without groups, a search that is
 * too cheap takes no lock.
 *
 * @param <Q> describes a search
 */
final class Ranking<Q> {
    /** Of windows that have ended. With the default settings, these are four hours. */
    private static final int MAX_HISTORY = 500;

    /** @param capacity how many entries the current window tracks; at least {@code size} */
    record Limits(long windowMillis, int size, int capacity, boolean isGrouped) {}

    /** @param query the first of its group, which ended at {@code millis} */
    record Entry<Q>(long millis, Q query, Measurements measurements, boolean isGroup) {}

    private final Metric metric;
    private final Comparator<Entry<Q>> byCost;
    private final Map<Object, Entry<Q>> current = new HashMap<>();
    private final Deque<Entry<Q>> history = new ArrayDeque<>();
    private volatile Limits limits = new Limits(1, 1, 1, false);
    private volatile long windowEnd;
    /** A search needs more than this to enter the full window. */
    private volatile double floor = -1;

    Ranking(Metric metric) {
        this.metric = metric;
        this.byCost = Comparator.comparingDouble(entry -> entry.measurements.average(metric));
    }

    /** Other limits end the current window. A change of the grouping also drops the history. */
    synchronized void setLimits(Limits next) {
        if (!next.equals(limits)) {
            endWindow();
            if (next.isGrouped != limits.isGrouped) {
                history.clear();
            }
            limits = next;
        }
    }

    /**
     * Returns false if the search is known to be too cheap.
     *
     * @param group equal for the searches of a group; unused without groups
     */
    boolean offer(long millis, String group, Measurements measured, Supplier<Q> query) {
        boolean mayEnter = limits.isGrouped || millis >= windowEnd || measured.sum(metric) > floor;
        if (mayEnter) {
            add(millis, group, measured, query);
        }
        return mayEnter;
    }

    private synchronized void add(long millis, String group, Measurements measured, Supplier<Q> query) {
        if (millis >= windowEnd) {
            endWindow();
            windowEnd = windowStart(millis) + limits.windowMillis;
        }
        Object key = limits.isGrouped ? group : new Object();
        Entry<Q> known = current.get(key);
        if (known != null) {
            current.put(key, new Entry<>(known.millis, known.query, known.measurements.plus(measured), true));
            return;
        }
        if (current.size() == limits.capacity) {
            var cheapest = Collections.min(current.entrySet(), Map.Entry.comparingByValue(byCost));
            floor = cheapest.getValue().measurements.average(metric);
            if (measured.sum(metric) <= floor) {
                return;
            }
            current.remove(cheapest.getKey());
        }
        current.put(key, new Entry<>(millis, query.get(), measured, limits.isGrouped));
    }

    private void endWindow() {
        top().forEach(history::addLast);
        while (history.size() > MAX_HISTORY) {
            history.removeFirst();
        }
        current.clear();
        floor = -1;
        windowEnd = 0;
    }

    private Stream<Entry<Q>> top() {
        return current.values().stream().sorted(byCost.reversed()).limit(limits.size);
    }

    private long windowStart(long millis) {
        return millis - millis % limits.windowMillis;
    }

    /** The top entries of the window of this instant and of the one before. */
    List<Entry<Q>> recent(long millis) {
        return between(windowStart(millis) - limits.windowMillis, Long.MAX_VALUE);
    }

    /** The most expensive first. */
    synchronized List<Entry<Q>> between(long fromMillis, long toMillis) {
        return Stream.concat(history.stream(), top())
                .filter(entry -> entry.millis >= fromMillis && entry.millis <= toMillis)
                .sorted(byCost.reversed())
                .toList();
    }
}
