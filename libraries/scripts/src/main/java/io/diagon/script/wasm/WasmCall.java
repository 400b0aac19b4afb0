package io.diagon.script.wasm;

import com.dylibso.chicory.runtime.ExportFunction;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.script.wasm.UdfSignature.Parameter;
import io.diagon.script.wasm.UdfSignature.ParameterType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.DoubleBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A WASM function with the parameters of a request, for one thread. It copies the columns of a block into pages that it
 * adds to the module's memory, so a module needs no allocator. docs/guides/functions.md describes the layout.
 */
public final class WasmCall {
    private static final Set<ValueFormat.Kind> NO_NUMBERS =
            Set.of(ValueFormat.Kind.STRING, ValueFormat.Kind.IP, ValueFormat.Kind.GEO_POINT);

    /** Of one call. A module may rely on it. */
    private static final int MAX_DOCUMENTS = 1024;

    private final WasmFunction function;
    private final List<Parameter> parameters;
    private final Memory memory;
    private final ExportFunction export;
    /** The added pages, and the first free address in them. */
    private int start;

    private int end;
    private int free;
    /** The documents that have all arguments, and one column of them. */
    private int[] complete = {};

    private ByteBuffer words = ByteBuffer.allocate(0);

    public WasmCall(WasmFunction function, Map<String, @Nullable Object> params) {
        this.function = function;
        this.parameters = function.signature().bind(params);
        Instance instance = function.instantiate();
        this.memory = instance.memory();
        this.export = instance.export(function.signature().function());
    }

    /** The current size of the instance's linear memory, including the pages added for columns. */
    public long memoryBytes() {
        return (long) memory.pages() * Memory.PAGE_SIZE;
    }

    /** Converts a result to a boolean or a double; null: none. */
    public @Nullable Object typed(double result) {
        if (Double.isNaN(result)) {
            return null;
        }
        return function.signature().returnsBoolean() ? (Object) (result != 0) : (Object) result;
    }

    /**
     * Writes one result for each document; NaN for those that lack a value. Of several values, the function gets the
     * least.
     */
    public void evaluate(DocumentBlock block, double[] results) {
        Arrays.fill(results, 0, block.size(), Double.NaN);
        for (int from = 0; from < block.size(); from += MAX_DOCUMENTS) {
            evaluate(block, from, results);
        }
    }

    private void evaluate(DocumentBlock block, int from, double[] results) {
        int count = prepare(from, Math.min(MAX_DOCUMENTS, block.size() - from));
        List<@Nullable BlockColumn> columns = new ArrayList<>();
        for (Parameter parameter : parameters) {
            BlockColumn column = column(parameter, block);
            columns.add(column);
            if (parameter.value() == null) {
                count = keepWithValues(column, count);
            }
        }
        int documents = count;
        call(documents, results, index -> fill(parameters.get(index), columns.get(index), documents));
    }

    /** Evaluates one document, whose values are looked up by field. Returns a {@link #typed} result. */
    public @Nullable Object evaluate(Function<String, @Nullable Object> document) {
        List<Parameter> values = new ArrayList<>();
        for (Parameter parameter : parameters) {
            Object value = parameter.field() == null ? null : document.apply(parameter.field());
            values.add(
                    value == null
                            ? parameter
                            : new Parameter(
                                    parameter.name(),
                                    parameter.type(),
                                    parameter.field(),
                                    value instanceof Boolean flag ? (Object) (flag ? 1 : 0) : value));
            if (values.getLast().value() == null) {
                return null;
            }
        }
        double[] result = {0};
        call(prepare(0, 1), result, index -> fill(values.get(index), null, 1));
        return typed(result[0]);
    }

    private int prepare(int from, int documents) {
        if (complete.length < documents) {
            complete = new int[documents];
            words = ByteBuffer.allocate(documents * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        }
        for (int i = 0; i < documents; i++) {
            complete[i] = from + i;
        }
        free = start;
        return documents;
    }

    private static @Nullable BlockColumn column(Parameter parameter, DocumentBlock block) {
        BlockColumn column = parameter.field() == null ? null : block.column(parameter.field());
        if (column != null
                && (parameter.type() == ParameterType.STRING
                        ? column.kind() != ValueFormat.Kind.STRING
                        : NO_NUMBERS.contains(column.kind()))) {
            throw SearchException.invalid(
                    "field [" + parameter.field() + "] does not have the type of parameter [" + parameter.name() + "]");
        }
        return column;
    }

    private int keepWithValues(@Nullable BlockColumn column, int count) {
        if (column == null || column.isDense()) {
            return column == null ? 0 : count;
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            complete[kept] = complete[i];
            kept += column.count(complete[i]) > 0 ? 1 : 0;
        }
        return kept;
    }

    /** @param fillColumn writes the column of the parameter with this index to {@link #words} */
    private void call(int count, double[] results, IntConsumer fillColumn) {
        if (count == 0) {
            return;
        }
        boolean booleans = function.signature().returnsBoolean();
        int resultBytes = booleans ? count : count * Double.BYTES;
        int out = allocate(resultBytes);
        memory.fill((byte) 0, out, out + resultBytes);
        long[] arguments = new long[2 + parameters.size()];
        arguments[0] = count;
        arguments[1] = out;
        for (int i = 0; i < parameters.size(); i++) {
            Parameter parameter = parameters.get(i);
            if (parameter.field() != null) {
                fillColumn.accept(i);
                arguments[2 + i] = copy(words.array(), count * Long.BYTES);
            } else {
                arguments[2 + i] = parameter.type() == ParameterType.STRING
                        ? copy(words.putLong(0, word(parameter)).array(), Long.BYTES)
                        : word(parameter);
            }
        }
        var _ = function.run(() -> export.apply(arguments));
        byte[] returned = memory.readBytes(out, resultBytes);
        DoubleBuffer doubles =
                ByteBuffer.wrap(returned).order(ByteOrder.LITTLE_ENDIAN).asDoubleBuffer();
        for (int i = 0; i < count; i++) {
            results[complete[i]] = booleans ? Math.min(1, returned[i] & 0xFF) : doubles.get(i);
        }
    }

    private void fill(Parameter parameter, @Nullable BlockColumn column, int count) {
        boolean hasSameBits = column != null
                && parameter.type()
                        == (column.kind() == ValueFormat.Kind.DOUBLE ? ParameterType.DOUBLE : ParameterType.LONG);
        if (column != null && hasSameBits && column.isDense() && complete[count - 1] - complete[0] == count - 1) {
            column.copyBits(complete[0], count, words.asLongBuffer());
            return;
        }
        long missing = word(parameter);
        for (int i = 0; i < count; i++) {

            words.putLong(
                    i * Long.BYTES,
                    column == null || column.count(complete[i]) == 0
                            ? missing
                            : word(parameter.type(), column, column.first(complete[i])));
        }
    }

    private long word(ParameterType type, BlockColumn column, int index) {
        if (type == ParameterType.DOUBLE) {
            return Double.doubleToRawLongBits(column.asDouble(index));
        }
        if (type == ParameterType.STRING) {
            return text(column.bytes(index));
        }
        return column.kind() == ValueFormat.Kind.DOUBLE ? (long) column.asDouble(index) : column.bits(index);
    }

    private long word(Parameter parameter) {
        return switch (parameter.value()) {
            case String text -> text(text.getBytes(StandardCharsets.UTF_8));
            case Number number ->
                parameter.type() == ParameterType.LONG
                        ? number.longValue()
                        : Double.doubleToRawLongBits(number.doubleValue());
            case null, default -> 0;
        };
    }

    /** Returns the address of a copy in the lower half, and its length in the upper one. */
    private long text(byte[] utf8) {
        return (long) utf8.length << Integer.SIZE | copy(utf8, utf8.length);
    }

    private int copy(byte[] bytes, int length) {
        int address = allocate(length);
        memory.write(address, bytes, 0, length);
        return address;
    }

    /**
     * The module may have grown its memory too. The new pages then do not follow the earlier ones, and replace them for
     * the next block.
     */
    private int allocate(int bytes) {
        if (bytes >= end - free) {
            int first = memory.grow(bytes / Memory.PAGE_SIZE + 1) * Memory.PAGE_SIZE;
            if (first < 0) {
                throw new SearchException(
                        ErrorCode.SCRIPT,
                        "the function and its arguments need more than [" + WasmFunction.MAX_PAGES
                                + "] pages of memory");
            }
            if (first != end) {
                start = first;
                free = first;
            }
            end = (int) memoryBytes();
        }
        int address = free;
        free += Math.ceilDiv(bytes, Long.BYTES) * Long.BYTES;
        return address;
    }
}
