package io.diagon.sql.value;

import com.google.common.collect.ImmutableBiMap;
import com.google.common.collect.Maps;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rel.type.RelDataTypeSystemImpl;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.type.SqlTypeFactoryImpl;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.DateString;
import org.apache.calcite.util.NlsString;
import org.apache.calcite.util.TimeString;
import org.apache.calcite.util.TimestampString;
import org.jspecify.annotations.Nullable;

/** Types and constants in the form of Calcite. */
public final class RelTypes {
    private static final int NANO_DIGITS = 9;
    private static final int UNSIGNED_DIGITS = 20;
    private static final Map<Type, SqlTypeName> NAMES = new EnumMap<>(Map.ofEntries(
            Map.entry(Type.BOOLEAN, SqlTypeName.BOOLEAN),
            Map.entry(Type.INTEGER, SqlTypeName.INTEGER),
            Map.entry(Type.LONG, SqlTypeName.BIGINT),
            Map.entry(Type.UNSIGNED_LONG, SqlTypeName.DECIMAL),
            Map.entry(Type.FLOAT, SqlTypeName.REAL),
            Map.entry(Type.DOUBLE, SqlTypeName.DOUBLE),
            Map.entry(Type.KEYWORD, SqlTypeName.VARCHAR),
            Map.entry(Type.DATE, SqlTypeName.DATE),
            Map.entry(Type.TIME, SqlTypeName.TIME),
            Map.entry(Type.TIMESTAMP, SqlTypeName.TIMESTAMP),
            Map.entry(Type.UNDEFINED, SqlTypeName.NULL)));

    /** Thread-safe, like {@link #REX}. */
    public static final RelDataTypeFactory FACTORY =
            new SqlTypeFactoryImpl(new RelDataTypeSystemImpl() {
                @Override
                public int getMaxPrecision(SqlTypeName name) {
                    return hasFraction(name)
                            ? NANO_DIGITS
                            : name == SqlTypeName.DECIMAL ? UNSIGNED_DIGITS : super.getMaxPrecision(name);
                }

                @Override
                public int getDefaultPrecision(SqlTypeName name) {
                    return hasFraction(name)
                            ? NANO_DIGITS
                            : name == SqlTypeName.DECIMAL ? UNSIGNED_DIGITS : super.getDefaultPrecision(name);
                }
            }) {
                @Override
                public Charset getDefaultCharset() {
                    return StandardCharsets.UTF_8;
                }
            };

    public static final RexBuilder REX = new RexBuilder(FACTORY);

    /** Calcite looks up each new type in a shared cache, which took a twentieth of the time of a short query. */
    private static final Map<Type, RelDataType> NULLABLE = Maps.toMap(
            List.of(Type.values()),
            type -> FACTORY.createTypeWithNullability(
                    FACTORY.createSqlType(NAMES.getOrDefault(type, SqlTypeName.ANY)), true));

    private static final Map<SqlTypeName, Type> TYPES =
            ImmutableBiMap.copyOf(NAMES).inverse();

    private RelTypes() {}

    private static boolean hasFraction(SqlTypeName name) {
        return name == SqlTypeName.TIME || name == SqlTypeName.TIMESTAMP;
    }

    /** Nullable. */
    public static RelDataType of(Type type) {
        return Objects.requireNonNull(NULLABLE.get(type));
    }

    /** The result type of the expression; see {@link #typeOf(RelDataType)}. */
    public static Type typeOf(RexNode expression) {
        return typeOf(expression.getType());
    }

    /** Ignores nullability. CHAR is KEYWORD, and a type without a counterpart is STRUCT. */
    public static Type typeOf(RelDataType type) {
        SqlTypeName name = type.getSqlTypeName() == SqlTypeName.CHAR ? SqlTypeName.VARCHAR : type.getSqlTypeName();
        return TYPES.getOrDefault(name, Type.STRUCT);
    }

    /** Returns empty for a value that Calcite has no literal for. */
    public static Optional<RexNode> literal(@Nullable Object value, Type type) {
        RelDataType relType = FACTORY.createTypeWithNullability(of(type), false);
        return Optional.ofNullable(
                switch (value) {
                    case null -> REX.makeNullLiteral(of(type));
                    case Object _ when type == Type.STRUCT -> null;
                    case Boolean flag -> REX.makeLiteral(flag);
                    case Long number -> REX.makeExactLiteral(BigDecimal.valueOf(number), relType);
                    case BigInteger number -> REX.makeExactLiteral(new BigDecimal(number), relType);
                    case Double number -> REX.makeApproxLiteral(number, relType);
                    case String text ->
                        StandardCharsets.UTF_8.newEncoder().canEncode(text)
                                ? REX.makeLiteral(text, relType, true)
                                : null;
                    case LocalTime time -> REX.makeTimeLiteral(new TimeString(Values.toText(time)), NANO_DIGITS);
                    case LocalDate date
                    when hasFourDigits(date.getYear()) -> REX.makeDateLiteral(new DateString(date.toString()));
                    case LocalDateTime time
                    when hasFourDigits(time.getYear()) ->
                        REX.makeTimestampLiteral(new TimestampString(Values.toText(time)), NANO_DIGITS);
                    default -> null;
                });
    }

    private static boolean hasFourDigits(int year) {
        return year >= 1 && year <= 9999;
    }

    /** Returns a value of the class that its {@link Type} names; null for {@code NULL}. */
    public static @Nullable Object valueOf(RexLiteral literal) {
        return switch (literal.getValue4()) {
            case null -> null;
            case NlsString text -> text.getValue();
            case Boolean flag -> flag;
            default ->
                switch (typeOf(literal)) {
                    case INTEGER, LONG -> literal.getValueAs(Long.class);
                    case UNSIGNED_LONG -> Values.convert(literal.getValueAs(BigDecimal.class), Type.UNSIGNED_LONG);
                    case DATE -> Values.convert(String.valueOf(literal.getValueAs(DateString.class)), Type.DATE);
                    case TIME -> Values.convert(String.valueOf(literal.getValueAs(TimeString.class)), Type.TIME);
                    case TIMESTAMP -> Times.toTimestamp(String.valueOf(literal.getValueAs(TimestampString.class)));
                    default -> literal.getValueAs(Double.class);
                };
        };
    }

    /** Returns the value of a literal; null for {@code NULL} and for any other expression. */
    public static @Nullable Object constant(RexNode expression) {
        return expression instanceof RexLiteral literal ? valueOf(literal) : null;
    }
}
