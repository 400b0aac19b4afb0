package io.diagon.script.wasm;

import com.dylibso.chicory.wasm.Encoding;
import com.dylibso.chicory.wasm.types.SectionId;
import com.google.protobuf.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Checks the sizes in a module before Chicory parses it. Its parser allocates arrays by the counts that a module
 * claims, so ten bytes could exhaust the heap. The limits also bound the memory of the compiler.
 */
final class WasmBinary {
    private static final int MAX_MODULE_BYTES = 1 << 20;
    private static final int MAX_CODE_BYTES = 128 << 10;
    private static final int MAX_FUNCTION_BYTES = 12 << 10;
    private static final int MAX_ENTRIES = 1000;
    private static final int MAX_LOCALS = 250;
    private static final int MAX_PARAMETERS = 32;
    private static final long HEADER = 0x0061736D01000000L;
    private static final int FUNCTION_TYPE = 0x60;
    private static final int I32_CONST = 0x41;
    private static final int END = 0x0B;
    private static final int F64 = 0x7C;

    private final ByteBuffer in;

    private WasmBinary(ByteBuffer in) {
        this.in = in;
    }

    /**
     * Returns the module without its custom sections, such as names and debug information. Throws
     * IllegalArgumentException.
     */
    static byte[] checked(ByteString module) {
        require(module.size() <= MAX_MODULE_BYTES, "it has more than [" + MAX_MODULE_BYTES + "] bytes");
        WasmBinary binary = new WasmBinary(ByteBuffer.wrap(module.toByteArray()));
        require(module.size() >= Long.BYTES && binary.in.getLong() == HEADER, "it is no WASM binary of version 1");
        ByteString kept = module.substring(0, Long.BYTES);
        try {
            while (binary.in.hasRemaining()) {
                int start = binary.in.position();
                int id = binary.in.get();
                WasmBinary section = binary.part(
                        id == SectionId.CUSTOM || id == SectionId.DATA ? MAX_MODULE_BYTES : MAX_CODE_BYTES,
                        "bytes in a section");
                if (id != SectionId.CUSTOM) {
                    section.section(id);
                    kept = kept.concat(module.substring(start, binary.in.position()));
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
            throw new IllegalArgumentException("it is truncated", truncated);
        }
        return kept.toByteArray();
    }

    private void section(int id) {
        int entries = number(MAX_ENTRIES, "entries in a section");
        require(
                id != SectionId.IMPORT || entries == 0,
                "it has imports, but functions can call nothing outside of their module");
        require(id > 0 && id <= SectionId.DATA_COUNT, "it has the unsupported section [" + id + "]");
        for (int i = 0; i < entries; i++) {
            switch (id) {
                case SectionId.TYPE -> {
                    require(in.get() == FUNCTION_TYPE, "it has types that are no functions");
                    for (int left = number(MAX_PARAMETERS, "parameters of a function"); left > 0; left--) {
                        numberType();
                    }
                    if (number(1, "results of a function") == 1) {
                        numberType();
                    }
                }
                case SectionId.EXPORT -> {
                    var _ = part(MAX_ENTRIES, "bytes in a name");
                    in.get();
                    index();
                }
                case SectionId.ELEMENT -> {
                    require(in.get() == 0, "it has passive or typed elements");
                    offset();
                    for (int left = number(MAX_ENTRIES, "elements"); left > 0; left--) {
                        index();
                    }
                }
                case SectionId.CODE ->
                    part(MAX_FUNCTION_BYTES, "bytes in a function").locals();
                case SectionId.DATA -> {
                    if (number(1, "memories") == 0) {
                        offset();
                    }
                    var _ = part(MAX_MODULE_BYTES, "bytes of data");
                }
                default -> {}
            }
        }
    }

    private void locals() {
        int locals = 0;
        for (int groups = number(MAX_LOCALS, "local variables"); groups > 0; groups--) {
            locals += number(MAX_LOCALS, "local variables");
            numberType();
        }
        require(locals <= MAX_LOCALS, "it has more than [" + MAX_LOCALS + "] local variables");
    }

    private void numberType() {
        require(in.get() >= F64, "it has values that are no numbers");
    }

    private void offset() {
        require(in.get() == I32_CONST, "it has an offset that is no constant");
        index();
        require(in.get() == END, "it has an offset that is no constant");
    }

    private void index() {
        var _ = number(Integer.MAX_VALUE, "as an index");
    }

    /** Reads a length and skips as many bytes. Returns a reader of these. */
    private WasmBinary part(int limit, String what) {
        int length = number(limit, what);
        ByteBuffer part = in.slice(in.position(), length);
        in.position(in.position() + length);
        return new WasmBinary(part);
    }

    private int number(int limit, String what) {
        long value = Encoding.readVarUInt32(in);
        require(value <= limit, "it has more than [" + limit + "] " + what);
        return (int) value;
    }

    static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
