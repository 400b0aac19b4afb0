package io.diagon.block;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import java.nio.DoubleBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Documents that the engine passes to a script. It reads each column at its first use. Not thread-safe. */
public final class DocumentBlock {
    /** Precedes the name of a field. The column has only the first document. */
    public static final String TYPE = "..type\n";

    private static final String STORED = "..stored\n";
    private static final String SOURCE = "_source";

    /** A script can compute a name, which the node then copies. No term is this long. */
    private static final int MAX_NAME_LENGTH = 1 << 16;

    private record Read(ScriptColumn encoded, BlockColumn values) {}

    private final int size;
    private final DoubleBuffer scores;
    private final IntBuffer buckets;
    private final BiFunction<String, Integer, ScriptColumn> reader;
    private final Map<String, Read> columns = new HashMap<>();

    /** @param reader returns the column with a name, from a document on */
    public DocumentBlock(ScriptCall.Block block, BiFunction<String, Integer, ScriptColumn> reader) {
        this.size = block.getDocuments();
        this.scores = BlockColumn.buffer(block.getScores()).asDoubleBuffer();
        this.buckets = BlockColumn.buffer(block.getBuckets()).asIntBuffer();
        this.reader = reader;
        block.getColumnsList().forEach(this::keep);
    }

    /** Whether the engine reads this column one document after the other, because its values may be large. */
    public static boolean isFetched(String name) {
        return name.equals(SOURCE) || name.startsWith(STORED);
    }

    public int size() {
        return size;
    }

    public double score(int document) {
        return scores.hasRemaining() ? (float) scores.get(document) : 0;
    }

    /** The bucket of the parent aggregation. */
    public int bucket(int document) {
        return buckets.hasRemaining() ? buckets.get(document) : 0;
    }

    /**
     * The doc values of a field, or of {@code _id}, {@code _index}, {@code _seq_no} or {@code _doc}; null if it is not
     * mapped.
     */
    public @Nullable BlockColumn column(String field) {
        Read read = isFetched(field) ? null : read(field, 0);
        return read == null ? null : read.values;
    }

    /** The name of a field's type; {@code float[]} or {@code byte[]} for vectors. Empty if it is not mapped. */
    public String type(String field) {
        byte[] type = text(TYPE + field, 0);
        return type == null ? "" : new String(type, StandardCharsets.UTF_8);
    }

    /** An encoded {@code FetchedDocument} with only this stored field; null if the field is not mapped. */
    public byte @Nullable [] stored(String field, int document) {
        return text(STORED + field, document);
    }

    /** Empty if it is not stored. */
    public ByteString source(int document) {
        return UnsafeByteOperations.unsafeWrap(Objects.requireNonNull(text(SOURCE, document)));
    }

    private byte @Nullable [] text(String name, int document) {
        Read read = read(name, document);
        return read == null ? null : read.values.bytes(document - read.encoded.getFrom());
    }

    private @Nullable Read read(String name, int document) {
        if (name.length() > MAX_NAME_LENGTH) {
            return null;
        }
        Read read = columns.get(name);
        int position = read == null ? -1 : document - read.encoded.getFrom();
        if (read == null || position < 0 || position >= read.encoded.getDocuments()) {
            read = keep(reader.apply(name, document));
        }
        if (read.encoded.hasFailure()) {
            throw new SearchException(read.encoded.getFailure());
        }
        return read.encoded.getKind() == ValueFormat.Kind.KIND_UNSPECIFIED ? null : read;
    }

    private Read keep(ScriptColumn column) {
        Read read = new Read(column, new BlockColumn(column));
        columns.put(column.getName(), read);
        return read;
    }
}
