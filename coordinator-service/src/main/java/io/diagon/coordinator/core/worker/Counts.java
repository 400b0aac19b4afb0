package io.diagon.coordinator.core.worker;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Numbers by name, for {@link NodeProcesses#sum}. */
public record Counts(SortedMap<String, Long> byName) {
    /** Copies the numbers. */
    public static Counts of(Map<String, Long> byName) {
        return new Counts(new TreeMap<>(byName));
    }
}
