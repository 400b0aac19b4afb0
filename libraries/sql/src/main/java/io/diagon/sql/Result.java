package io.diagon.sql;

import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.memory.MemoryAccount;
import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The rows of a query, or one page of them.
 *
 * @param total the rows of all pages
 * @param cursor returns the next page; empty: there is none
 * @param isTruncated whether the query has more rows than {@code plugins.query.size_limit}
 */
public record Result(List<Column> columns, List<Object[]> rows, long total, String cursor, boolean isTruncated) {
    /** @param alias empty: none */
    public record Column(String name, String alias, String type, Type valueType) {
        /** The name in a format that has no aliases. */
        public String title() {
            return alias.isEmpty() ? name : alias;
        }
    }

    /** Writes the members of the format {@code jdbc}. */
    public void write(JsonGenerator json) {
        JsonMembers.writeObjects(json, "schema", columns, column -> {
            json.writeStringProperty("name", column.name);
            JsonMembers.writeIfAny(json, "alias", column.alias);
            json.writeStringProperty("type", column.type);
        });
        JsonMembers.writeArray(json, "datarows", rows, row -> {
            json.writeStartArray();
            for (int i = 0; i < row.length; i++) {
                JsonValues.write(row[i], Values::toText, json);
            }
            json.writeEndArray();
        });
        json.writeNumberProperty("total", total)
                .writeNumberProperty("size", rows.size())
                .writeNumberProperty("status", 200);
        JsonMembers.writeIfAny(json, "cursor", cursor);
        if (isTruncated) {
            json.writeBooleanProperty("truncated", true);
        }
    }

    /**
     * The formats {@code csv} and {@code raw}.
     *
     * @param escapesFormulas whether a cell that a spreadsheet would run gets a quote before it
     */
    public String toText(char separator, boolean escapesFormulas, MemoryAccount memory) {
        StringBuilder text = new StringBuilder();
        Object[] header = columns.stream().map(Column::title).toArray();
        Stream.concat(Stream.<Object[]>of(header), rows.stream()).forEach(row -> {
            for (int i = 0; i < row.length; i++) {
                String cell = cell(row[i]);
                cell = escapesFormulas
                                && !(row[i] instanceof Number)
                                && !cell.isEmpty()
                                && "+-=@\t\r".indexOf(cell.charAt(0)) >= 0
                        ? "'" + cell
                        : cell;
                boolean needsQuotes =
                        cell.chars().anyMatch(each -> each == separator || each == '"' || each == '\n' || each == '\r');
                memory.add(8L * (cell.length() + 1), "response");
                text.append(needsQuotes ? '"' + cell.replace("\"", "\"\"") + '"' : cell)
                        .append(i + 1 < row.length ? separator : '\n');
            }
        });
        return text.substring(0, Math.max(0, text.length() - 1));
    }

    private static String cell(@Nullable Object value) {
        if (value == null || value instanceof String || Type.of(value).isTemporal()) {
            return value == null ? "" : Values.toText(value);
        }
        return new String(RawJson.bytes(json -> JsonValues.write(value, Values::toText, json)), StandardCharsets.UTF_8);
    }
}
