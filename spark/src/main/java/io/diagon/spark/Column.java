package io.diagon.spark;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * A column of an export in the types of Spark.
 *
 * @param exactType the type in the mappings if queries see exactly the values of the column, or else empty
 * @param values by the row of the current batch
 */
record Column(String name, DataType type, String exactType, IntFunction<@Nullable Object> values) {
    static Column of(FieldVector vector) {
        return switch (vector.getMinorType()) {
            case BIT -> of(vector, DataTypes.BooleanType, vector::getObject);
            case INT -> of(vector, DataTypes.IntegerType, vector::getObject);
            case BIGINT -> of(vector, DataTypes.LongType, vector::getObject);
            case FLOAT4 -> of(vector, DataTypes.FloatType, vector::getObject);
            case FLOAT8 -> of(vector, DataTypes.DoubleType, vector::getObject);
            case VARCHAR ->
                of(vector, DataTypes.StringType, row -> UTF8String.fromBytes(((VarCharVector) vector).get(row)));
            case TIMESTAMPMILLITZ ->
                of(vector, DataTypes.TimestampType, row -> Math.multiplyExact(time(vector, row), 1000));
            case TIMESTAMPNANOTZ -> of(vector, DataTypes.TimestampType, row -> Math.floorDiv(time(vector, row), 1000));
            case DECIMAL -> ofDecimals((DecimalVector) vector);
            case LIST -> ofLists((ListVector) vector);
            default -> throw new IllegalArgumentException("a column has an unknown type [" + vector.getField() + "]");
        };
    }

    private static Column of(FieldVector vector, DataType type, IntFunction<Object> values) {
        Map<String, String> metadata = vector.getField().getMetadata();
        boolean isExact = Boolean.parseBoolean(metadata.get("diagon.exact")) && !(type instanceof ArrayType);
        return new Column(
                vector.getName(),
                type,
                isExact ? metadata.getOrDefault("diagon.type", "") : "",
                row -> vector.isNull(row) ? null : values.apply(row));
    }

    private static long time(FieldVector vector, int row) {
        return ((TimeStampVector) vector).get(row);
    }

    private static Column ofDecimals(DecimalVector vector) {
        DecimalType type = new DecimalType(vector.getPrecision(), vector.getScale());
        return of(vector, type, row -> Decimal.apply(vector.getObject(row), type.precision(), type.scale()));
    }

    private static Column ofLists(ListVector vector) {
        Column elements = of(vector.getDataVector());
        return of(vector, DataTypes.createArrayType(elements.type), row -> {
            IntStream positions = IntStream.range(vector.getElementStartIndex(row), vector.getElementEndIndex(row));
            return new GenericArrayData(positions.mapToObj(elements.values).toArray());
        });
    }
}
