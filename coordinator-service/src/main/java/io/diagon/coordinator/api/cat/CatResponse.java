package io.diagon.coordinator.api.cat;

import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.api.cat.CatTable.SelectedColumn;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/**
 * Renders a table as aligned text, or as JSON and its like, by the URL parameters that all {@code _cat} requests have.
 */
final class CatResponse {
    static final Parameter<Boolean> HELP = Parameter.flag("help");
    private static final Parameter<Boolean> HEADERS = Parameter.flag("v");
    private static final Parameter<List<String>> COLUMNS = Parameter.list("h");
    private static final Parameter<List<String>> SORT = Parameter.list("s");
    private static final Parameter<String> BYTES = Parameter.text("bytes");
    private static final Parameter<String> TIME = Parameter.text("time");

    static final ParameterSet LAYOUT = ParameterSet.of(COLUMNS, HELP, HEADERS, SORT, BYTES, TIME);

    /** The parameters of the table itself. */
    static final ParameterSet TABLE =
            ParameterSet.of(LAYOUT, Parameter.withoutEffect("size", "No column has a count with a unit."));

    /** For a table that does not need the master. */
    static final ParameterSet PARAMETERS = ParameterSet.of(TABLE, TimeoutParameters.LOCAL, TimeoutParameters.UNUSED);

    /** The same, if the handler reads {@code timeout}. */
    static final ParameterSet WITH_TIMEOUT =
            ParameterSet.of(TABLE, TimeoutParameters.LOCAL, TimeoutParameters.UNUSED_MASTER, TimeoutParameters.TIMEOUT);

    private CatResponse() {}

    static RestResponse of(RestRequest request, CatTable table) {
        return render(request, table, "", RestResponse::json);
    }

    /** @param name of the rows in JSON */
    static RestResponse ofPage(RestRequest request, CatTable table, String name, ListPage<?> page) {
        return render(
                request,
                table,
                "next_token " + page.nextToken() + "\n",
                rows -> RestResponse.object(json -> {
                    json.writeStringProperty("next_token", page.nextToken());
                    rows.write(json.writeName(name));
                }));
    }

    private static RestResponse render(
            RestRequest request, CatTable table, String footer, Function<RestResponse.Body, RestResponse> asJson) {
        if (request.get(HELP, false)) {
            return RestResponse.text(help(table, request.memory()));
        }
        table.setUnits(request.get(BYTES, ""), request.get(TIME, ""));
        table.sort(request.list(SORT));
        List<SelectedColumn> selected = table.select(request.list(COLUMNS));
        String format = LowerCase.of(request.get(GlobalParameters.FORMAT, "text"));
        return switch (format) {
            case "text", "txt" ->
                RestResponse.text(text(table, selected, request.get(HEADERS, false), request.memory()) + footer);
            case "json", "yaml", "cbor", "smile" -> asJson.apply(json -> json(table, selected, json));
            default -> throw SearchException.invalid("format is not supported [" + format + "]");
        };
    }

    private static String text(CatTable table, List<SelectedColumn> selected, boolean headers, MemoryAccount memory) {
        List<List<String>> lines = new ArrayList<>();
        if (headers) {
            lines.add(selected.stream().map(SelectedColumn::header).toList());
        }
        for (List<Cell> row : table.rows()) {
            lines.add(selected.stream()
                    .map(column -> row.get(column.position()).text())
                    .toList());
        }
        int[] widths = new int[selected.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        // One long cell widens all lines. The text is copied to a string, and then to bytes.
        memory.add(4L * lines.size() * (Arrays.stream(widths).sum() + widths.length), "<table>");
        StringBuilder out = new StringBuilder();
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                Column column = table.columns().get(selected.get(i).position());
                appendCell(out, line.get(i), i, widths, column.alignedRight());
            }
            out.append('\n');
        }
        return out.toString();
    }

    /** Appends a cell with its padding. The last column has no padding after its text. */
    private static void appendCell(StringBuilder out, String text, int column, int[] widths, boolean right) {
        String padding = " ".repeat(widths[column] - text.length());
        boolean last = column == widths.length - 1;
        if (column > 0) {
            out.append(' ');
        }
        out.append(right ? padding : "").append(text).append(right || last ? "" : padding);
    }

    private static void json(CatTable table, List<SelectedColumn> selected, JsonGenerator json) {
        json.writeStartArray();
        for (List<Cell> row : table.rows()) {
            json.writeStartObject();
            for (SelectedColumn column : selected) {
                Cell cell = row.get(column.position());
                json.writeStringProperty(column.header(), cell.equals(Cell.EMPTY) ? null : cell.text());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Lists the columns with their descriptions. */
    private static String help(CatTable table, MemoryAccount memory) {
        CatTable help = new CatTable(List.of(
                Column.text("name", "", ""), Column.text("aliases", "", ""), Column.text("description", "", "")));
        for (Column column : table.columns()) {
            help.add(List.of(
                    Cell.of(column.name()),
                    Cell.of("| " + (column.aliases().isEmpty() ? "-" : String.join(",", column.aliases()))),
                    Cell.of("| " + column.description())));
        }
        return text(help, help.select(List.of()), false, memory);
    }
}
