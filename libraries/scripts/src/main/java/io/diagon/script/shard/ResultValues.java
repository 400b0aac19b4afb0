package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptValues;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.ValueSize;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.Collection;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** Converts the results of a script for a block into the values that the engine takes. */
final class ResultValues {
    private final Script script;
    private final ScriptValues.Builder values = ScriptValues.newBuilder();
    private long bytes;

    ResultValues(Script script) {
        this.script = script;
    }

    /** Adds the result of the next document: a value, or a collection of them. */
    void add(@Nullable Object result) {
        if (result instanceof Double number
                && script.getValueType() == ValueFormat.Kind.DOUBLE) { // the most frequent case
            values.addNumbers(Double.doubleToLongBits(number)).addCounts(1);
            return;
        }
        bytes += PlainValues.checkSize(result);
        Sandbox.checkKept(bytes);
        boolean isField =
                script.getContext() == Script.Context.FIELD || script.getContext() == Script.Context.DERIVED_FIELD;
        Object all = !isField && result != null && result.getClass().isArray() ? PlainValues.of(result) : result;
        int count = 0;
        for (Object value : all instanceof Collection<?> many ? many : Collections.singleton(all)) {
            if (isField) {
                values.addTexts(JsonMaps.write(PlainValues.of(value)));
            } else if (value == null) {
                continue;
            } else {
                switch (script.getValueType()) {
                    case STRING -> values.addTexts(ByteString.copyFromUtf8(value.toString()));
                    case LONG, DATE, BOOLEAN ->
                        values.addNumbers(value instanceof Long exact ? exact : (long) number(value));
                    default -> values.addNumbers(Double.doubleToLongBits(number(value)));
                }
            }
            count++;
        }
        values.addCounts(count);
    }

    ScriptValues build() {
        return values.build();
    }

    static double number(@Nullable Object value) {
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        if (value instanceof Number number && ValueSize.digits(number) <= Double.MAX_EXPONENT) {
            return number.doubleValue();
        }
        if (value instanceof ZonedDateTime time) {
            return (double) time.toEpochSecond() * 1000 + time.get(ChronoField.MILLI_OF_SECOND);
        }
        throw SearchException.invalid("Unsupported script value of type ["
                + (value == null ? null : value.getClass().getSimpleName())
                + "], expected a number, date, or boolean");
    }
}
