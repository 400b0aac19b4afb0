package io.diagon.sql.plan;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.sql.search.Field;
import io.diagon.sql.search.IndexTable;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes the fields of a table as JDBC's {@code DatabaseMetaData} does. */
public final class ColumnCatalog {
    /** The names of the columns, with spaces between them. */
    public static final String COLUMNS =
            "TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME DATA_TYPE TYPE_NAME COLUMN_SIZE BUFFER_LENGTH DECIMAL_DIGITS"
                    + " NUM_PREC_RADIX NULLABLE REMARKS COLUMN_DEF SQL_DATA_TYPE SQL_DATETIME_SUB CHAR_OCTET_LENGTH "
                    + "ORDINAL_POSITION IS_NULLABLE SCOPE_CATALOG"
                    + " SCOPE_SCHEMA SCOPE_TABLE SOURCE_DATA_TYPE IS_AUTOINCREMENT IS_GENERATEDCOLUMN";

    private ColumnCatalog() {}

    /** Returns the cells that are not null for each field. */
    public static Stream<Map<String, String>> of(
            ClusterState state, String table, List<IndexMetadata> indices, Function<Field, String> typeName) {
        List<Field> fields =
                IndexTable.fieldsOf(indices).stream().filter(Field::isInStar).toList();
        return IntStream.range(0, fields.size())
                .mapToObj(i -> Map.of(
                        "TABLE_CAT",
                        state.clusterName(),
                        "TABLE_NAME",
                        table,
                        "COLUMN_NAME",
                        fields.get(i).name(),
                        "TYPE_NAME",
                        typeName.apply(fields.get(i)),
                        "NUM_PREC_RADIX",
                        "10",
                        "NULLABLE",
                        "2",
                        "ORDINAL_POSITION",
                        Integer.toString(i),
                        "IS_NULLABLE",
                        "",
                        "IS_AUTOINCREMENT",
                        "NO",
                        "IS_GENERATEDCOLUMN",
                        ""));
    }
}
