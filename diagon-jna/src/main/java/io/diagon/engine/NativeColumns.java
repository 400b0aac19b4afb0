package io.diagon.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.block.DocumentBlock;
import io.diagon.block.ScriptHost;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.worker.ScriptColumn;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Copies the columns of a {@code diagon_script_call} to the heap.
 *
 * @param call the address of the call
 */
record NativeColumns(long call, int documents) implements ScriptHost.Columns {
    /** A read of sources ends after this size. More would save calls of the worker, but a script may need only one. */
    private static final int FETCHED_BYTES = 64 << 10;

    private static final int SLOT_BITS = 11;
    private static final String LABEL = "<script_column>";

    /** A {@code diagon_script_column}, with addresses. Each text has two values: its address and its length. */
    private record Native(ValueFormat.Kind kind, long offsets, long values) {}

    @Override
    public ScriptColumn read(String name, int from, MemoryAccount memory) {
        ScriptColumn.Builder column = ScriptColumn.newBuilder()
                .setName(name)
                .setFrom(from)
                .setDocuments(name.startsWith(DocumentBlock.TYPE) ? 1 : documents - from);
        try {
            if (DocumentBlock.isFetched(name)) {
                fetch(column, memory);
            } else {
                copy(readNative(name, from, column.getDocuments()), column, memory);
            }
        } catch (SearchException failed) {
            if (failed.code() == ErrorCode.CIRCUIT_BREAKING) {
                throw failed; // a script could catch it, and then return a wrong result
            }
            column.setFailure(failed.toFailure());
        }
        return column.build();
    }

    private Native readNative(String name, int from, int count) {
        try (NativeCall arguments = new NativeCall();
                Arena arena = Arena.ofConfined()) {
            NativeCall.Argument text = arguments.argument(ByteString.copyFromUtf8(name));
            MemorySegment out = arena.allocate(ValueLayout.JAVA_LONG, 3);
            NativeCall.check(
                    DiagonLibrary.diagon_script_read(call, text.address(), text.length(), from, count, out.address()));
            long[] members = out.toArray(ValueLayout.JAVA_LONG);
            return new Native(ValueFormat.Kind.forNumber((int) members[0]), members[1], members[2]);
        }
    }

    /** The engine keeps only the last value of these columns. */
    private void fetch(ScriptColumn.Builder column, MemoryAccount memory) {
        ByteBuffer values = ByteBuffer.allocate(documents * Long.BYTES).order(ByteOrder.nativeOrder());
        ByteString texts = ByteString.EMPTY;
        for (int at = column.getFrom(); at < documents && texts.size() < FETCHED_BYTES; at++) {
            Native one = readNative(column.getName(), at, 1);
            if (one.kind == ValueFormat.Kind.KIND_UNSPECIFIED) {
                return;
            }
            long[] text = at(one.values, 2L * Long.BYTES).toArray(ValueLayout.JAVA_LONG);
            values.putLong((long) texts.size() << Integer.SIZE | text[1]);
            texts = texts.concat(copy(text[0], text[1], memory));
        }
        column.setKind(ValueFormat.Kind.STRING)
                .setDocuments(values.position() / Long.BYTES)
                .setValues(UnsafeByteOperations.unsafeWrap(values.flip()))
                .setTexts(texts);
    }

    private static void copy(Native read, ScriptColumn.Builder column, MemoryAccount memory) {
        column.setKind(read.kind);
        long count = read.kind == ValueFormat.Kind.KIND_UNSPECIFIED ? 0 : column.getDocuments();
        if (read.offsets != 0) {
            column.setOffsets(copy(read.offsets, (count + 1) * Integer.BYTES, memory));
            count = at(read.offsets, (count + 1) * Integer.BYTES).getAtIndex(ValueLayout.JAVA_INT, count);
        }
        if (read.kind == ValueFormat.Kind.STRING || read.kind == ValueFormat.Kind.IP) {
            copyTexts(at(read.values, 2 * count * Long.BYTES), count, column, memory);
        } else {
            column.setValues(copy(read.values, count * Long.BYTES, memory));
        }
    }

    /** The engine gives most equal texts one address. These are copied once. */
    private static void copyTexts(MemorySegment pairs, long count, ScriptColumn.Builder column, MemoryAccount memory) {
        byte[] encoded = newArray(count * Long.BYTES, memory);
        ByteBuffer values = ByteBuffer.wrap(encoded).order(ByteOrder.nativeOrder());
        int[] lastByHash = new int[1 << SLOT_BITS];
        long size = 0;
        for (int i = 0; i < count; i++) {
            long address = pairs.getAtIndex(ValueLayout.JAVA_LONG, 2L * i);
            int slot = (int) (address * 0x9E3779B97F4A7C15L >>> (Long.SIZE - SLOT_BITS));
            int last = lastByHash[slot];
            if (last < i && pairs.getAtIndex(ValueLayout.JAVA_LONG, 2L * last) == address) {
                values.putLong(values.getLong(last * Long.BYTES));
            } else {
                long length = pairs.getAtIndex(ValueLayout.JAVA_LONG, 2L * i + 1);
                values.putLong(size << Integer.SIZE | length);
                size += length;
                lastByHash[slot] = i;
            }
        }
        byte[] texts = newArray(size, memory);
        MemorySegment all = at(0, Long.MAX_VALUE);
        for (int i = 0, copied = 0; i < count; i++) {
            long value = values.getLong(i * Long.BYTES);
            if (value >>> Integer.SIZE == copied) {
                long address = pairs.getAtIndex(ValueLayout.JAVA_LONG, 2L * i);
                MemorySegment.copy(all, ValueLayout.JAVA_BYTE, address, texts, copied, (int) value);
                copied += (int) value;
            }
        }
        column.setValues(UnsafeByteOperations.unsafeWrap(encoded)).setTexts(UnsafeByteOperations.unsafeWrap(texts));
    }

    /** Copies memory of the engine. The address 0 gives no bytes. */
    static ByteString copy(long address, long length, MemoryAccount memory) {
        if (address == 0) {
            return ByteString.EMPTY;
        }
        byte[] bytes = newArray(length, memory);
        MemorySegment.copy(at(address, length), ValueLayout.JAVA_BYTE, 0, bytes, 0, bytes.length);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** The account also pays for the copy in the message to the worker. */
    private static byte[] newArray(long length, MemoryAccount memory) {
        memory.add(2 * length, LABEL);
        return new byte[Math.toIntExact(length)];
    }

    static MemorySegment at(long address, long bytes) {
        return MemorySegment.ofAddress(address).reinterpret(bytes);
    }
}
