package io.diagon.spark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** Turns a row into the two lines of a bulk request. */
final class BulkLines {
    private static final String ID = "_id";
    private static final String ROUTING = "_routing";

    private final String operation;
    private final String idColumn;
    private final Function<InternalRow, Map<String, Object>> documents;

    /** @throws IllegalArgumentException if the column of ids is missing, or a type has no form in JSON */
    BulkLines(Options options, StructType schema) {
        List<String> names = List.of(schema.fieldNames());
        operation = options.operation();
        idColumn = options.idColumn().isEmpty() && names.contains(ID) ? ID : options.idColumn();
        if (hasIds() && !names.contains(idColumn)) {
            throw new IllegalArgumentException("the option [id] names no column [" + idColumn + "]");
        }
        documents = objects(schema);
    }

    boolean hasIds() {
        return !idColumn.isEmpty();
    }

    /** @param generatedId is used if the rows have no ids */
    String format(InternalRow row, String generatedId) throws IOException {
        Map<String, Object> document = documents.apply(row);
        Object id = hasIds() ? document.get(idColumn) : generatedId;
        if (id == null || id.toString().isEmpty()) {
            throw new IllegalArgumentException("a row has no id in the column [" + idColumn + "]");
        }
        ObjectNode action = Client.JSON.createObjectNode().put(ID, id.toString());
        document.remove(ID);
        document.remove("_index");
        Optional.ofNullable(document.remove(ROUTING)).ifPresent(routing -> action.put("routing", routing.toString()));
        return "{\"" + operation + "\":" + action + "}\n" + Client.JSON.writeValueAsString(document) + "\n";
    }

    /** Converts the values of a type from Spark's internal form to one that Jackson writes. */
    private static Function<Object, Object> converter(DataType type) {
        if (type instanceof StructType struct) {
            return objects(struct).compose(InternalRow.class::cast)::apply;
        } else if (type instanceof ArrayType array) {
            return lists(array.elementType()).compose(ArrayData.class::cast)::apply;
        } else if (type instanceof MapType map) {
            return maps(map).compose(MapData.class::cast);
        } else if (type instanceof DecimalType) {
            return value -> ((Decimal) value).toJavaBigDecimal();
        } else if (type instanceof StringType) {
            return Object::toString;
        }
        return switch (type.typeName()) {
            case "void", "boolean", "byte", "short", "integer", "long", "float", "double" -> value -> value;
            case "binary" -> bytes -> Base64.getEncoder().encodeToString((byte[]) bytes);
            case "date" -> days -> LocalDate.ofEpochDay((Integer) days).toString();
            case "timestamp", "timestamp_ntz" ->
                micros -> Instant.EPOCH.plus((Long) micros, ChronoUnit.MICROS).toString();
            default -> throw new IllegalArgumentException("a document cannot hold the type [" + type.sql() + "]");
        };
    }

    private static Function<InternalRow, Map<String, Object>> objects(StructType type) {
        StructField[] fields = type.fields();
        var converters =
                Stream.of(fields).map(field -> converter(field.dataType())).toList();
        return row -> {
            Map<String, Object> members = new LinkedHashMap<>();
            for (int i = 0; i < fields.length; i++) {
                if (!row.isNullAt(i)) {
                    members.put(fields[i].name(), converters.get(i).apply(row.get(i, fields[i].dataType())));
                }
            }
            return members;
        };
    }

    private static Function<ArrayData, List<@Nullable Object>> lists(DataType elements) {
        var converter = converter(elements);
        return array -> IntStream.range(0, array.numElements())
                .mapToObj(i -> array.isNullAt(i) ? null : converter.apply(array.get(i, elements)))
                .toList();
    }

    private static Function<MapData, Object> maps(MapType type) {
        var keyLists = lists(type.keyType());
        var valueLists = lists(type.valueType());
        return map -> {
            var values = valueLists.apply(map.valueArray()).iterator();
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            keyLists.apply(map.keyArray()).forEach(key -> members.put(String.valueOf(key), values.next()));
            return members;
        };
    }
}
