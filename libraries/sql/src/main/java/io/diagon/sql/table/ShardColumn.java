package io.diagon.sql.table;

import com.google.protobuf.ByteString;
import io.diagon.protocol.aggregation.TableColumn;
import io.diagon.sql.value.Type;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads one column of one table row by row. Not thread-safe. */
public final class ShardColumn {
    /** Most texts are short, so whole words copy them faster than a call that stops at their last byte. */
    private static final int COPY_BYTES = 3 * Long.BYTES;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final TableColumn column;
    private final Encoding encoding;
    private final PackedLongs values;
    private final PackedLongs nulls;
    private final PackedLongs ends;
    private final PackedLongs textEnds;

    /** Rows with the same text share it. Empty for {@link #withUtf8}. */
    private final @Nullable Object[] texts;

    /** The texts with {@link #COPY_BYTES} after them. Empty until the first copy. */
    private byte[] padded = new byte[0];

    public ShardColumn(TableColumn column, Encoding encoding) {
        this(column, encoding, column.getTextCount());
    }

    /** Returns plain texts as {@link ByteString}s. They share the bytes of the column, so the reader needs no cache. */
    public static ShardColumn withUtf8(TableColumn column, Encoding encoding) {
        return new ShardColumn(column, encoding, 0);
    }

    /** A column with this text in every row. */
    public static ShardColumn constant(@Nullable String text) {
        TableColumn.Builder column = TableColumn.newBuilder();
        if (text == null) {
            column.getNullsBuilder().setBase(1);
        } else {
            ByteString utf8 = ByteString.copyFromUtf8(text);
            column.setTexts(utf8).setTextCount(1).getTextEndsBuilder().setBase(utf8.size());
        }
        return withUtf8(column.build(), new Encoding(Type.KEYWORD, Encoding.Form.PLAIN, 1));
    }

    private ShardColumn(TableColumn column, Encoding encoding, int sharedTexts) {
        this.column = column;
        this.encoding = encoding;
        values = new PackedLongs(column.getValues());
        nulls = new PackedLongs(column.getNulls());
        ends = new PackedLongs(column.getEnds());
        textEnds = new PackedLongs(column.getTextEnds());
        texts = new Object[sharedTexts];
    }

    /** Returns null, the one value, or the list of several. */
    public @Nullable Object get(int row) {
        if (!hasLists()) {
            return isNull(row) ? null : value(row);
        }
        int start = ends.start(row);
        int end = ends.start(row + 1);
        return start == end
                ? null
                : start + 1 == end
                        ? value(start)
                        : IntStream.range(start, end).mapToObj(this::value).toList();
    }

    /** Of the {@link #stored} values and of the texts. */
    public Encoding encoding() {
        return encoding;
    }

    /** If so, {@link #isNull} and {@link #stored} do not apply. */
    public boolean hasLists() {
        return column.hasEnds();
    }

    /** Whether the row has no value. */
    public boolean isNull(int row) {
        return nulls.get(row) != 0;
    }

    /** The encoded number of a row. */
    public long stored(int row) {
        return values.get(row);
    }

    /**
     * Copies the text of a row into a little-endian buffer, and may overwrite some bytes after it.
     *
     * @return its length, or -1 if the buffer is too short
     */
    public int tryCopyText(int row, ByteBuffer target, int offset) {
        if (padded.length == 0) {
            padded = new byte[column.getTexts().size() + COPY_BYTES];
            column.getTexts().copyTo(padded, 0);
        }
        int index = (int) values.get(row);
        int start = textEnds.start(index);
        int length = (int) textEnds.get(index) - start;
        if (offset + length + COPY_BYTES > target.limit()) {
            return -1;
        }
        if (length > COPY_BYTES) {
            target.put(offset, padded, start, length);
        } else {
            for (int i = 0; i < COPY_BYTES; i += Long.BYTES) {
                target.putLong(offset + i, (long) WORDS.get(padded, start + i));
            }
        }
        return length;
    }

    /** An estimate of the decoded size of a range of rows. */
    public long decodedBytes(int from, int to) {
        int start = hasLists() ? ends.start(from) : from;
        int end = hasLists() ? ends.start(to) : to;
        long bytes = (long) Long.BYTES * Math.max(to - from, end - start);
        if (column.getTextCount() > 0) {
            for (int position = start; position < end; position++) {
                int index = (int) values.get(position);
                bytes += textEnds.get(index) - textEnds.start(index);
            }
        }
        return bytes;
    }

    private Object value(int position) {
        if (column.getTextCount() == 0) {
            return encoding.decode(values.get(position));
        }
        int index = (int) values.get(position);
        if (texts.length == 0) {
            return encoding.form() == Encoding.Form.PLAIN ? bytes(index) : encoding.decode(bytes(index));
        }
        Object text = texts[index];
        if (text == null) {
            texts[index] = text = encoding.decode(bytes(index));
        }
        return text;
    }

    private ByteString bytes(int index) {
        return column.getTexts().substring(textEnds.start(index), textEnds.start(index + 1));
    }
}
