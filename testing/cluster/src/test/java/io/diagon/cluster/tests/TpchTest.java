package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The 22 queries of TPC-H equal DuckDB's results, with a coordinator of 512 MB. {@code -Dtpch.scale} is the scale.
 * Below 1, the memory of a query shrinks with it, so the same operators spill.
 */
@Tag("full")
class TpchTest {
    private static final double SCALE = Double.parseDouble(System.getProperty("tpch.scale", "1"));
    private static final int BULK_CHARACTERS = 2 << 20;

    @Test
    void allQueriesEqualThoseOfDuckDb(@TempDir Path directory) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:" + directory.resolve("tpch.db"));
                Statement duckDb = connection.createStatement();
                LocalCluster cluster = LocalCluster.startForMeasurement(1)) {
            RestClient rest = cluster.rest().withTimeout(Duration.ofMinutes(10));
            for (TpchTable<?> table : TpchTable.getTables()) {
                load(table, rest, duckDb, directory.resolve("rows"));
            }
            if (SCALE < 1) {
                rest.put(
                        "/_cluster/settings",
                        "{\"transient\": {\"plugins.query.memory_limit\": \"%dkb\"}}"
                                .formatted((int) (300_000 * SCALE)));
            }
            assertAll(IntStream.rangeClosed(1, 22).mapToObj(number -> () -> compare(number, rest, duckDb)));
            assertThat(rest.metric("diagon_sql_spill_written_bytes_total")).isPositive();
            Poll.until("the disk space is free", () -> rest.metric("diagon_sql_spill_bytes") == 0);
        }
    }

    private record Column<E>(String name, String fieldType, String sqlType, Function<E, Object> value) {}

    private static <E extends TpchEntity> Column<E> column(TpchColumn<E> column) {
        String name = column.getColumnName();
        return switch (column.getType().getBase()) {
            case IDENTIFIER -> new Column<>(name, "long", "bigint", column::getIdentifier);
            case INTEGER -> new Column<>(name, "integer", "integer", column::getInteger);
            case DOUBLE -> new Column<>(name, "double", "decimal(15, 2)", column::getDouble);
            case DATE -> new Column<>(name, "date", "date", row -> LocalDate.ofEpochDay(column.getDate(row)));
            case VARCHAR ->
                new Column<>(name, name.endsWith("comment") ? "text" : "keyword", "text", column::getString);
        };
    }

    static <E extends TpchEntity> void load(TpchTable<E> table, RestClient rest, Statement duckDb, Path file)
            throws Exception {
        String name = table.getTableName();
        List<Column<E>> columns =
                table.getColumns().stream().map(TpchTest::column).toList();
        rest.put("/" + name, """
            {"settings": {"number_of_shards": 2, "number_of_replicas": 0, "refresh_interval": -1},
             "mappings": {"properties": {%s}}}""".formatted(columns.stream()
                .map(column -> "\"%s\": {\"type\": \"%s\"}".formatted(column.name, column.fieldType))
                .collect(Collectors.joining(","))));
        try (Writer lines = Files.newBufferedWriter(file)) {
            StringBuilder bulk = new StringBuilder();
            for (Iterator<E> rows = table.createGenerator(SCALE, 1, 1).iterator(); rows.hasNext(); ) {
                E row = rows.next();
                StringJoiner line = new StringJoiner("|", "", "\n");
                StringJoiner document = new StringJoiner(",", "{\"index\":{}}\n{", "}\n");
                for (Column<E> column : columns) {
                    Object value = column.value.apply(row);
                    String text = value.toString();
                    String quote = value instanceof Number ? "" : "\"";
                    line.add(text);
                    document.add('"' + column.name + "\":" + quote + text + quote);
                }
                lines.write(line.toString());
                if (bulk.append(document).length() > BULK_CHARACTERS || !rows.hasNext()) {
                    rest.bulk("/" + name + "/_bulk?filter_path=errors", bulk.toString());
                    bulk.setLength(0);
                }
            }
        }
        rest.post("/" + name + "/_refresh", "");
        duckDb.execute(columns.stream()
                .map(column -> column.name + " " + column.sqlType)
                .collect(Collectors.joining(", ", "CREATE TABLE " + name + " (", ")")));
        duckDb.execute("COPY %s FROM '%s' (DELIMITER '|', HEADER false)".formatted(name, file));
    }

    /** The generator's jar has the queries. A view becomes a {@code WITH}. */
    static String query(int number) throws IOException {
        try (InputStream text = TpchTable.class.getResourceAsStream("queries/q" + number + ".sql")) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll("--.*", "")
                    .replaceAll("decimal '(.*?)'", "$1")
                    .replaceAll("(?is)CREATE .*?VIEW (\\w+) AS(.*?);", "WITH $1 AS ($2)");
        }
    }

    static void compare(int number, RestClient rest, Statement duckDb) throws Exception {
        String query = query(number);
        long start = System.nanoTime();
        // With a fetch size, a response has all rows.
        JsonNode rows = rest.post(
                        "/_plugins/_sql",
                        JsonMapper.shared().writeValueAsString(Map.of("query", query, "fetch_size", 1)))
                .path("datarows");
        System.out.printf("query %d: %d rows in %.1f s%n", number, rows.size(), (System.nanoTime() - start) / 1e9);
        try (ResultSet expected = duckDb.executeQuery(query)) {
            for (JsonNode row : rows) {
                String place = "query " + number + ", row " + row;
                assertThat(expected.next()).as(place).isTrue();
                for (int i = 0; i < expected.getMetaData().getColumnCount(); i++) {
                    JsonNode cell = row.get(i);
                    switch (expected.getObject(i + 1)) {
                        case null -> assertThat(cell.isNull()).as(place).isTrue();
                        case Number value ->
                            assertThat(cell.doubleValue())
                                    .as(place)
                                    .isCloseTo(value.doubleValue(), withinPercentage(1e-9));
                        case LocalDate day ->
                            assertThat(cell.asString()).as(place).isEqualTo(day + " 00:00:00");
                        case Object text ->
                            assertThat(cell.asString()).as(place).isEqualTo(text);
                    }
                }
            }
            assertThat(expected.next()).as("query %d lacks a row", number).isFalse();
        }
    }
}
