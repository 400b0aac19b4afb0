package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.format.ValueFormatter;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import tools.jackson.core.JsonGenerator;

/** Writes the declared values of one result. Without any documents, values such as the average are null. */
record MetricWriter(
        Metric metric, Aggregation request, PartialAggregation result, ValueFormatter formatter, JsonGenerator json) {
    double value(String name) {
        return metric.read(request, name, result);
    }

    /** Writes the value and its text, or null instead of NaN and infinity. */
    void writeFinite(String name) {
        double value = value(name);
        write(name, !Double.isFinite(value), value);
    }

    void write(String member, boolean isNull, double value) {
        writeNumber(member, isNull, value);
        if (!isNull) {
            writeText(member, value);
        }
    }

    void writeNumber(String member, boolean isNull, double value) {
        if (isNull) {
            json.writeNullProperty(member);
        } else {
            json.writeNumberProperty(member, value);
        }
    }

    /** Writes nothing for plain numbers. */
    void writeText(String member, double value) {
        if (formatter.hasStringForm()) {
            json.writeStringProperty(member + "_as_string", formatter.text(value));
        }
    }

    void writeCount(String name) {
        json.writeNumberProperty(name, (long) value(name));
    }
}
