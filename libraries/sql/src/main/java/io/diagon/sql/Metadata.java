package io.diagon.sql;

import io.diagon.cluster.ClusterState;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import io.diagon.sql.function.Patterns;
import io.diagon.sql.plan.ColumnCatalog;
import io.diagon.sql.run.Execution;
import io.diagon.sql.search.Field;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code SHOW TABLES} and {@code DESCRIBE}, with the columns of JDBC's {@code DatabaseMetaData}. */
final class Metadata {
    private static final String TABLES =
            "TABLE_CAT TABLE_SCHEM TABLE_NAME TABLE_TYPE REMARKS TYPE_CAT TYPE_SCHEM TYPE_NAME "
                    + "SELF_REFERENCING_COL_NAME REF_GENERATION";

    private Metadata() {}

    /** Indices and their aliases. */
    private static SortedMap<String, List<IndexMetadata>> tables(ClusterState state, String pattern) {
        SortedMap<String, List<IndexMetadata>> tables = new TreeMap<>();
        for (IndexMetadata index : state.indices().values()) {
            boolean isHidden = IndexSettings.HIDDEN.in(index.getSettingsMap());
            Stream.concat(
                            Stream.of(
                                    isHidden && !index.getName().equals(pattern) ? "" : index.getName(),
                                    index.getBacking().getDataStream()),
                            index.getAliasesMap().keySet().stream())
                    .filter(name ->
                            !name.isEmpty() && (Patterns.like(name, pattern) || Wildcards.matches(pattern, name)))
                    .forEach(name ->
                            tables.computeIfAbsent(name, _ -> new ArrayList<>()).add(index));
        }
        return tables;
    }

    static Result show(Execution execution, String pattern) {
        ClusterState state = execution.cluster().state();
        return result(
                TABLES,
                execution,
                tables(state, pattern).keySet().stream()
                        .map(name -> Map.of(
                                "TABLE_CAT", state.clusterName(), "TABLE_NAME", name, "TABLE_TYPE", "BASE TABLE")));
    }

    static Result describe(Execution execution, String tablePattern, String columnPattern) {
        ClusterState state = execution.cluster().state();
        return result(
                ColumnCatalog.COLUMNS,
                execution,
                tables(state, tablePattern).entrySet().stream()
                        .flatMap(table -> ColumnCatalog.of(state, table.getKey(), table.getValue(), Field::label))
                        .filter(column -> Patterns.like(column.getOrDefault("COLUMN_NAME", ""), columnPattern)));
    }

    private static Result result(String header, Execution execution, Stream<Map<String, String>> entries) {
        List<String> names = List.of(header.split(" ", -1));
        List<Object[]> rows = entries.map(
                        entry -> execution.keep(names.stream().map(entry::get).toArray(), "response"))
                .toList();
        return new Result(
                names.stream()
                        .map(name -> new Result.Column(name, "", "keyword", Type.KEYWORD))
                        .toList(),
                rows,
                rows.size(),
                "",
                false);
    }
}
