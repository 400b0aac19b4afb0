package io.diagon.sql.export;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.sql.table.ShardColumn;
import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Values;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;

/** Writes each row as a line with an object. */
final class JsonRows implements RowWriter {
    private static final List<String> BREAKS_AND_COMMENTS = List.of("\n", "\r", "/*", "//");

    private final List<Column> columns;
    private final RecordStream out;
    private final JsonGenerator json;

    JsonRows(List<Column> columns, RecordStream out) {
        this.columns = columns;
        this.out = out;
        json = DocumentJson.FACTORY
                .rebuild()
                .rootValueSeparator("")
                .build()
                .createGenerator(ObjectWriteContext.empty(), out);
    }

    @Override
    public void write(@Nullable Object[] row) {
        json.writeStartObject();
        for (int i = 0; i < row.length; i++) {
            Column column = columns.get(i);
            if (column.type() == ColumnType.JSON && row[i] instanceof ByteString encoded) {
                RawJson.write(json.writeName(column.name()), encoded);
            } else if (row[i] != null) {
                writeValue(row[i], json.writeName(column.name()));
            }
        }
        json.writeEndObject().writeRaw('\n').flush();
        out.endRecord();
    }

    @Override
    public void write(ShardColumn[] sources, int count) {
        @Nullable Object[] row = new Object[sources.length];
        for (int position = 0; position < count; position++) {
            for (int i = 0; i < row.length; i++) {
                row[i] = columns.get(i).cast(sources[i], position);
            }
            write(row);
        }
    }

    @Override
    public void finish() {
        json.close();
    }

    /** Returns a value, or the source of a document, as one line of standard JSON. */
    static ByteString encode(Object value) {
        if (!(value instanceof FetchedDocument document)) {
            return ByteString.copyFrom(RawJson.bytes(json -> writeValue(value, json)));
        }
        ByteString source = document.getSource();
        String bytes = source.toString(StandardCharsets.ISO_8859_1);
        return bytes.startsWith("{") && BREAKS_AND_COMMENTS.stream().noneMatch(bytes::contains)
                ? source
                : ByteString.copyFrom(RawJson.bytes(json -> copyWithAllDigits(source, json)));
    }

    private static void copyWithAllDigits(ByteString source, JsonGenerator json) {
        try (JsonParser parser = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.newInput())) {
            do {
                if (parser.nextToken().isNumeric()) {
                    json.writeNumber(parser.getString());
                } else {
                    json.copyCurrentEvent(parser);
                }
            } while (!parser.streamReadContext().inRoot());
        }
    }

    private static void writeValue(@Nullable Object value, JsonGenerator json) {
        JsonValues.write(value, JsonRows::text, json);
    }

    /** Has ISO 8601 for a timestamp. */
    static String text(Object value) {
        return switch (value) {
            case ByteString utf8 -> utf8.toStringUtf8();
            case LocalDateTime time -> time.toInstant(ZoneOffset.UTC).toString();
            default -> Values.toText(value);
        };
    }
}
