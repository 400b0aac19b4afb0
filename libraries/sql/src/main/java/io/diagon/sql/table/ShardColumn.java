package io.diagon.sql.table;

import com.google.protobuf.ByteString;
import io.diagon.protocol.aggregation.TableColumn;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads one column of one table row by row. Not thread-safe. */
public final class ShardColumn {
    private final TableColumn column;
    private final Encoding encoding;
    private final PackedLongs values;
    private final PackedLongs nulls;
    private final PackedLongs ends;
    private final PackedLongs textEnds;

    /** Rows with the same text share it. Empty for {@link #withUtf8}. */
    private final @Nullable Object[] texts;

    public ShardColumn(TableColumn column, Encoding encoding) {
        this(column, encoding, column.getTextCount());
    }

    /** Returns plain texts as {@link ByteString}s. They share the bytes of the column, so the reader needs no cache. */
    public static ShardColumn withUtf8(TableColumn column, Encoding encoding) {
        return new ShardColumn(column, encoding, 0);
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
        if (!column.hasEnds()) {
            return nulls.get(row) != 0 ? null : value(row);
        }
        int start = ends.start(row);
        int end = ends.start(row + 1);
        return start == end
                ? null
                : start + 1 == end
                        ? value(start)
                        : IntStream.range(start, end).mapToObj(this::value).toList();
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
