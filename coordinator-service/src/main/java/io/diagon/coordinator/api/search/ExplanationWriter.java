package io.diagon.coordinator.api.search;

import io.diagon.dsl.json.JsonMembers;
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
        JsonMembers.writeArray(json, "details", explanation.getDetailsList(), detail -> write(detail, json));
        json.writeEndObject();
    }
}
