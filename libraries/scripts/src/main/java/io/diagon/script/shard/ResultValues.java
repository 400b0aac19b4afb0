package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptValues;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.ValueSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the results of a script for a block into the values that the engine takes. */
final class ResultValues {
    /** The heap of a distinct text, without its characters. */
    private static final int TEXT_BYTES = 64;

    private final ValueFormat.Kind type;
    private final boolean isField;
    private final ScriptValues.Builder values = ScriptValues.newBuilder();
    private final Map<String, Integer> textIndexes = new HashMap<>();
    private long[] numbers;
    private int size;
    private int documents;
    private int repeated;
    /** The documents up to the last one that has not exactly one value. */
    private int counted;

    private long bytes;
    private long textBytes;

    ResultValues(Script script, int documents) {
        type = script.getValueType();
        isField = script.getContext() == Script.Context.FIELD || script.getContext() == Script.Context.DERIVED_FIELD;
        numbers = new long[documents + 1];
    }

    /** Adds the result of the next document: a value, or a collection of them. */
    void add(@Nullable Object result) {
        if (result instanceof Double number && type == ValueFormat.Kind.DOUBLE) { // the most frequent case
            addNumber(Double.doubleToRawLongBits(number));
        } else {
            addOther(result);
        }
        documents++;
    }

    /** Gives the next document the result of an earlier one, if each document so far has one value. */
    boolean tryRepeat(int earlier) {
        if (earlier >= documents || counted != 0) {
            return false;
        }
        addNumber(numbers[earlier]);
        documents++;
        repeated++;
        return true;
    }

    int repeated() {
        return repeated;
    }

    private void addOther(@Nullable Object result) {
        if (!isField && (result instanceof String || result instanceof Long || result instanceof Integer)) {
            addValue(result);
            return;
        }
        bytes += PlainValues.checkSize(result);
        Sandbox.checkKept(bytes);
        Object all = !isField && result != null && result.getClass().isArray() ? PlainValues.of(result) : result;
        int count = 0;
        for (Object value : all instanceof Collection<?> many ? many : Collections.singleton(all)) {
            if (isField) {
                values.addTexts(JsonMaps.write(PlainValues.of(value)));
            } else if (value == null) {
                continue;
            } else {
                addValue(value);
            }
            count++;
        }
        for (; count != 1 && counted <= documents; counted++) {
            values.addCounts(counted == documents ? count : 1);
        }
    }

    private void addValue(Object value) {
        addNumber(
                switch (type) {
                    case STRING -> indexOf(value.toString());
                    case LONG, DATE, BOOLEAN -> value instanceof Long exact ? exact : (long) number(value);
                    default -> Double.doubleToRawLongBits(number(value));
                });
    }

    private int indexOf(String text) {
        Integer index = textIndexes.get(text);
        if (index == null) {
            textBytes += text.length() + TEXT_BYTES;
            Sandbox.checkKept(textBytes);
            index = textIndexes.size();
            textIndexes.put(text, index);
            values.addTexts(ByteString.copyFromUtf8(text));
        }
        return index;
    }

    private void addNumber(long number) {
        if (size == numbers.length) {
            grow();
        }
        numbers[size++] = number;
    }

    private void grow() {
        numbers = Arrays.copyOf(numbers, 2 * size);
    }

    /** Returns encoded {@link ScriptValues}. */
    ByteString build() {
        ByteBuffer packed = ByteBuffer.allocate(size * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        packed.asLongBuffer().put(numbers, 0, size);
        return values.build().toByteString().concat(numbersField(UnsafeByteOperations.unsafeWrap(packed)));
    }

    /** Returns encoded {@link ScriptValues} with one double for each document. */
    static ByteString ofDoubles(double[] numbers, int size) {
        return numbersField(ofNumbers(numbers, size));
    }

    /** Returns the result of a block that wants numbers. */
    static ByteString ofNumbers(double[] numbers, int size) {
        ByteBuffer encoded = ByteBuffer.allocate(size * Double.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        encoded.asDoubleBuffer().put(numbers, 0, size);
        return UnsafeByteOperations.unsafeWrap(encoded.array());
    }

    /** The builder of the message would write one number after the other. */
    private static ByteString numbersField(ByteString packed) {
        byte[] head = new byte[1 + CodedOutputStream.computeUInt32SizeNoTag(packed.size())];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeTag(ScriptValues.NUMBERS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(packed.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return UnsafeByteOperations.unsafeWrap(head).concat(packed);
    }

    static double number(@Nullable Object value) {
        return value instanceof Double number ? number : convert(value);
    }

    private static double convert(@Nullable Object value) {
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
