package io.diagon.coordinator.api.search;

import io.diagon.protocol.search.Explanation;
import tools.jackson.core.JsonGenerator;

/** Writes how a score was computed. */
final class ExplanationWriter {
    private ExplanationWriter() {}

    static void write(Explanation explanation, JsonGenerator json) {
        json.writeStartObject();
        if (explanation.hasCount()) {
            json.writeNumberProperty("value", explanation.getCount());
        } else {
            json.writeNumberProperty("value", explanation.getValue());
        }
        json.writeStringProperty("description", explanation.getDescription());
        json.writeArrayPropertyStart("details");
        explanation.getDetailsList().forEach(detail -> write(detail, json));
        json.writeEndArray();
        json.writeEndObject();
    }
}
