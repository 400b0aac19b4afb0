package io.diagon.coordinator.api.insights;

import io.diagon.settings.TopQuerySettings;
import io.diagon.settings.ValueType;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;

/** A cost by which searches are ranked. */
enum Metric {
    /** Milliseconds. */
    LATENCY(TopQuerySettings.LATENCY),
    /** Nanoseconds in the engines. */
    CPU(TopQuerySettings.CPU),
    /** Bytes that the engines have allocated, and that the coordinator has charged. */
    MEMORY(TopQuerySettings.MEMORY);

    @SuppressWarnings("ImmutableEnumChecker") // settings never change
    final TopQuerySettings settings;

    Metric(TopQuerySettings settings) {
        this.settings = settings;
    }

    static Metric parse(String text) {
        return valueOf(UpperCase.of(ValueType.choice("latency", "cpu", "memory").parse(text, "type")));
    }

    String jsonName() {
        return LowerCase.of(name());
    }
}
