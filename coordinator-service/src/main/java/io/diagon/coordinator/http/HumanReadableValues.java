package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.RawJson;
import io.diagon.text.HumanReadable;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Applies {@code human=true}: adds {@code "time": "1.5s"} to {@code "time_in_millis": 1500}, and the same for sizes in
 * bytes.
 */
final class HumanReadableValues extends JsonGeneratorDelegate {
    private static final String MILLIS = "_in_millis";
    private static final String NANOS = "_in_nanos";
    private static final String BYTES = "_in_bytes";

    private String name = "";

    HumanReadableValues(JsonGenerator json) {
        super(json, false);
    }

    @Override
    public JsonGenerator writeName(String next) {
        name = next;
        delegate.writeName(next);
        return this;
    }

    @Override
    public JsonGenerator writeName(SerializableString next) {
        return writeName(next.getValue());
    }

    @Override
    public JsonGenerator writeNumber(int value) {
        return writeNumber((long) value);
    }

    @Override
    public JsonGenerator writeNumber(long value) {
        delegate.writeNumber(value);
        if (name.endsWith(MILLIS)) {
            writeSibling(MILLIS, isTime() ? HumanReadable.time(value) : HumanReadable.duration(value));
        } else if (name.equals("running_time" + NANOS)) {
            writeSibling(NANOS, HumanReadable.duration(TimeUnit.NANOSECONDS.toMillis(value)));
        } else if (name.endsWith(BYTES)) {
            writeSibling(BYTES, HumanReadable.bytes(value));
        }
        return this;
    }

    /** A document gets no additional values, but a filter behind this generator must see its names. */
    @Override
    public JsonGenerator writeRawValue(SerializableString document) {
        RawJson.write(delegate, ByteString.copyFrom(document.asUnquotedUTF8()));
        return this;
    }

    private boolean isTime() {
        return name.startsWith("start_time") || name.startsWith("stop_time");
    }

    private void writeSibling(String suffix, String text) {
        String sibling = name.substring(0, name.length() - suffix.length());
        name = "";
        delegate.writeStringProperty(sibling, text);
    }
}
