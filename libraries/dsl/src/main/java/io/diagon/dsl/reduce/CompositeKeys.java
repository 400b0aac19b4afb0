package io.diagon.dsl.reduce;

import io.diagon.dsl.TimeZones;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Formats the keys of {@code composite} and {@code multi_terms}. */
final class CompositeKeys {
    private final List<KeySource> sources;
    private final List<ValueFormatter> formatters = new ArrayList<>();

    CompositeKeys(Aggregation aggregation, TermsPartial partial) {
        boolean composite = aggregation.hasComposite();
        this.sources = composite
                ? aggregation.getComposite().getSourcesList()
                : aggregation.getTerms().getKeySourcesList();
        for (int i = 0; i < sources.size(); i++) {
            formatters.add(formatter(sources.get(i), partial.getFormats(i), composite));
        }
    }

    /**
     * Dates of {@code composite} are numbers, unless the request has a format or they come from a {@code histogram}.
     */
    private static ValueFormatter formatter(KeySource source, ValueFormat format, boolean composite) {
        if (source.hasDateHistogram()) {
            String pattern = source.getDateHistogram().getSource().getFormat();
            ValueFormat.Kind kind = pattern.isEmpty() ? ValueFormat.Kind.LONG : format.getKind();
            ValueFormat requested =
                    format.toBuilder().setKind(kind).setPattern(pattern).build();
            return new ValueFormatter(
                    requested, "", TimeZones.toZoneId(source.getDateHistogram().getTimeZone()));
        }
        if (composite && source.hasTerms() && format.getKind() == ValueFormat.Kind.DATE) {
            return new ValueFormatter(
                    ValueFormat.newBuilder().setKind(ValueFormat.Kind.LONG).build());
        }
        ZoneId zone = TimeZones.toZoneId(source.getTimeZone());
        return new ValueFormatter(format, source.getTerms().getFormat(), zone);
    }

    /** Writes an object with the names of the sources. */
    void writeObject(String name, List<CompositeValue> key, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        for (int i = 0; i < key.size(); i++) {
            json.writeName(sources.get(i).getName());
            write(i, key.get(i), json);
        }
        json.writeEndObject();
    }

    /** Writes an array, and its values as one text. */
    void writeArray(List<CompositeValue> key, JsonGenerator json) {
        json.writeArrayPropertyStart("key");
        for (int i = 0; i < key.size(); i++) {
            write(i, key.get(i), json);
        }
        json.writeEndArray();
        json.writeStringProperty("key_as_string", text(key));
    }

    String text(List<CompositeValue> key) {
        List<String> texts = new ArrayList<>(key.size());
        for (int i = 0; i < key.size(); i++) {
            texts.add(text(i, key.get(i)));
        }
        return String.join("|", texts);
    }

    private void write(int source, CompositeValue value, JsonGenerator json) {
        ValueFormatter formatter = formatters.get(source);
        if (value.getKindCase() == CompositeValue.KindCase.KIND_NOT_SET) {
            json.writeNull();
        } else if (formatter.kind() == ValueFormat.Kind.BOOLEAN) {
            json.writeBoolean(value.getLongValue() != 0);
        } else if (value.hasStringValue()
                || (formatter.hasStringForm() && formatter.kind() != ValueFormat.Kind.UNSIGNED_LONG)
                || sources.get(source).hasGrid()) {
            json.writeString(text(source, value));
        } else if (value.hasDoubleValue()) {
            json.writeNumber(value.getDoubleValue());
        } else {
            json.writeNumber(text(source, value));
        }
    }

    private String text(int source, CompositeValue value) {
        ValueFormatter formatter = formatters.get(source);
        return switch (value.getKindCase()) {
            case STRING_VALUE -> formatter.text(value.getStringValue().toByteArray());
            case LONG_VALUE ->
                sources.get(source).hasGrid()
                        ? BucketKeys.cell(sources.get(source).getGrid(), value.getLongValue())
                        : formatter.text(value.getLongValue());
            case DOUBLE_VALUE -> formatter.text(value.getDoubleValue());
            case UNSIGNED_LONG_VALUE -> Long.toUnsignedString(value.getUnsignedLongValue());
            case KIND_NOT_SET -> "null";
        };
    }
}
