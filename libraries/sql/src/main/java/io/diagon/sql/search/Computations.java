package io.diagon.sql.search;

import static io.diagon.sql.search.Computation.UNSUPPORTED;

import io.diagon.protocol.query.Step;
import io.diagon.protocol.query.Step.Op;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import java.time.LocalDateTime;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/**
 * Translates expressions over the columns of a table into computations with exactly the same values. Not thread-safe.
 */
final class Computations {
    private static final Map<String, Op> ARITHMETIC = Map.of(
            "add", Op.ADD, "subtract", Op.SUBTRACT, "multiply", Op.MULTIPLY, "divide", Op.DIVIDE, "mod", Op.MODULO);
    private static final Computation ZERO = Computation.constant(0);

    private final Search search;
    private final IdentityHashMap<RexNode, Computation> known = new IdentityHashMap<>();

    Computations(Search search) {
        this.search = search;
    }

    static Computation of(Field field) {
        return Computation.leaf(
                Step.newBuilder().setOp(Op.FIELD).setType(typeOf(field.type())).setField(field.twin()));
    }

    private static Step.Type typeOf(Type type) {
        return switch (type) {
            case UNDEFINED, BOOLEAN, INTEGER, LONG, DATE, TIMESTAMP -> Step.Type.LONG;
            case FLOAT, DOUBLE -> Step.Type.DOUBLE;
            default -> Step.Type.TEXT;
        };
    }

    /** Only a field may be a text. */
    Computation of(RexNode expression) {
        Computation found = known.get(expression);
        if (found == null) {
            Type type = RelTypes.typeOf(expression);
            found = switch (expression) {
                case RexInputRef _ ->
                    search.completeField(expression).map(Computations::of).orElse(UNSUPPORTED);
                case RexNode _ when typeOf(type) == Step.Type.TEXT -> UNSUPPORTED;
                case RexLiteral literal -> constant(RelTypes.valueOf(literal), type);
                case RexCall call -> {
                    Computation own = search.pushdown().hasExpressions() ? call(call, type) : UNSUPPORTED;
                    yield own.isSupported() || type != Type.BOOLEAN ? own : byQueries(call);
                }
                default -> UNSUPPORTED;
            };
            known.put(expression, found);
        }
        return found;
    }

    /** The same, but only a plain long or double. */
    Computation value(RexNode expression) {
        return typeOf(RelTypes.typeOf(expression)) == Step.Type.TEXT || search.form(expression) != Encoding.Form.PLAIN
                ? UNSUPPORTED
                : of(expression);
    }

    /** For a use that treats null like false. One query then replaces those for both truth values. */
    Computation condition(RexNode expression) {
        RexNode inner = expression.isA(SqlKind.IS_TRUE)
                ? ((RexCall) expression).getOperands().getFirst()
                : expression;
        Computation all = value(inner);
        Computation one = all.hasQuery() ? query(inner, true) : UNSUPPORTED;
        return one.isSupported() ? one : all;
    }

    private Computation byQueries(RexNode condition) {
        Computation holds = query(condition, true);
        return holds.isSupported()
                ? Computation.of(
                        Op.IF,
                        holds,
                        holds,
                        Computation.of(Op.IF, query(condition, false), ZERO, constant(null, Type.BOOLEAN)))
                : UNSUPPORTED;
    }

    private Computation query(RexNode condition, boolean wanted) {
        return new Conditions(search)
                .translate(condition, wanted)
                .map(Computation::matches)
                .orElse(UNSUPPORTED);
    }

    private static Computation constant(@Nullable Object value, Type type) {
        Step.Builder step = Step.newBuilder().setType(typeOf(type));
        return value instanceof LocalDateTime time && !Times.isWholeMillisecond(time)
                ? UNSUPPORTED
                : Computation.leaf(value == null ? step : step.setConstant(Encoding.encode(value)));
    }

    private Computation call(RexCall call, Type type) {
        List<RexNode> operands = call.getOperands();
        if (operands.isEmpty()) {
            return UNSUPPORTED;
        }
        Scalar function = Scalar.of(call);
        if (function != null) {
            return as(type, function(function.name(), operands, type));
        }
        RexNode first = operands.getFirst();
        return switch (call.getKind()) {
            case AND ->
                operands.stream().map(this::value).reduce(Computation::and).orElseThrow();
            case OR ->
                operands.stream().map(this::value).reduce(Computation::or).orElseThrow();
            case NOT -> value(first).not();
            case IS_NULL -> Computation.of(Op.IS_NULL, value(first));
            case IS_NOT_NULL -> Computation.of(Op.IS_NULL, value(first)).not();
            case EQUALS -> compare(Op.EQUAL, first, operands.getLast());
            case NOT_EQUALS -> compare(Op.EQUAL, first, operands.getLast()).not();
            case CASE -> {
                Computation chosen = convert(operands.getLast(), type);
                for (int i = operands.size() - 3; i >= 0; i -= 2) {
                    chosen = Computation.of(
                            Op.IF, condition(operands.get(i)), convert(operands.get(i + 1), type), chosen);
                }
                yield chosen;
            }
            default -> UNSUPPORTED;
        };
    }

    private Computation function(String name, List<RexNode> operands, Type type) {
        RexNode first = operands.getFirst();
        RexNode last = operands.getLast();
        Op arithmetic = ARITHMETIC.get(name);
        if (arithmetic != null) {
            return ofNumbers(arithmetic, number(first), number(last));
        }
        return switch (name) {
            case "=" -> compare(Op.EQUAL, first, last);
            case "<" -> compare(Op.LESS, first, last);
            case ">" -> compare(Op.LESS, last, first);
            case "<=" -> compare(Op.LESS, last, first).not();
            case ">=" -> compare(Op.LESS, first, last).not();
            // Unlike AND, a sum is null if one bound is.
            case "between" ->
                Computation.of(Op.ADD, compare(Op.LESS, first, operands.get(1)), compare(Op.LESS, last, first))
                        .with(Op.EQUAL, 0);
            case "in" ->
                operands.stream()
                        .skip(1)
                        .map(each -> compare(Op.EQUAL, first, each))
                        .reduce(Computation::or)
                        .orElseThrow();
            case "coalesce" ->
                operands.reversed().stream()
                        .map(each -> convert(each, type))
                        .reduce((later, each) -> Computation.of(Op.IF, Computation.of(Op.IS_NULL, each), later, each))
                        .orElseThrow();
            case "to exact double" -> number(first);
            case "negate" -> negate(number(first));
            case "abs" ->
                Computation.of(Op.IF, ofNumbers(Op.LESS, number(first), ZERO), negate(number(first)), number(first));
            case "floor" -> rounded(Op.FLOOR, number(first));
            case "ceil" -> negate(rounded(Op.FLOOR, negate(number(first))));
            case "round" -> operands.size() == 1 ? rounded(Op.ROUND, number(first)) : UNSUPPORTED;
            case "sqrt" -> Computation.of(Op.SQRT, number(first).toDouble());
            case "length" ->
                RelTypes.typeOf(first) == Type.KEYWORD && search.form(first) == Encoding.Form.PLAIN
                        ? Computation.of(Op.LENGTH, of(first))
                        : UNSUPPORTED;
            case "to integer", "to long", "to float", "to double", "to timestamp", "to date", "date" ->
                convert(first, type);
            default -> TimeComputations.of(name, operands, this);
        };
    }

    Computation number(RexNode expression) {
        return RelTypes.typeOf(expression).isTemporal() ? UNSUPPORTED : value(expression);
    }

    Computation time(RexNode expression) {
        return RelTypes.typeOf(expression).isTemporal() ? value(expression) : UNSUPPORTED;
    }

    /** A time without its nanoseconds, for a function that rounds them away. */
    Computation millis(RexNode expression) {
        return search.form(expression) == Encoding.Form.NANOS
                ? of(expression).with(Op.FLOOR_DIVIDE, 1_000_000)
                : time(expression);
    }

    private Computation convert(RexNode expression, Type type) {
        if (RelTypes.typeOf(expression) == type) {
            return value(expression);
        }
        return switch (type) {
            // The product overflows unless the number has 32 bits.
            case INTEGER ->
                number(expression)
                        .toLong()
                        .with(Op.MULTIPLY, 1L << Integer.SIZE)
                        .with(Op.DIVIDE, 1L << Integer.SIZE);
            case LONG, FLOAT -> as(type, number(expression));
            case DOUBLE ->
                RelTypes.typeOf(expression) == Type.FLOAT
                        ? Computation.of(Op.FROM_FLOAT, number(expression))
                        : as(type, number(expression));
            case TIMESTAMP -> time(expression);
            case DATE -> millis(expression).floorTo(TimeComputations.DAY);
            default -> UNSUPPORTED;
        };
    }

    private static Computation as(Type type, Computation value) {
        return switch (type) {
            case FLOAT -> Computation.of(Op.TO_FLOAT, value.toDouble());
            case DOUBLE -> value.toDouble();
            default -> value.toLong();
        };
    }

    private Computation compare(Op op, RexNode one, RexNode other) {
        return RelTypes.typeOf(one).isTemporal()
                ? Computation.of(op, time(one), time(other))
                : ofNumbers(op, number(one), number(other));
    }

    private static Computation ofNumbers(Op op, Computation one, Computation other) {
        return one.isDouble() || other.isDouble()
                ? Computation.of(op, one.toDouble(), other.toDouble())
                : Computation.of(op, one, other);
    }

    private static Computation negate(Computation number) {
        return ofNumbers(Op.SUBTRACT, ZERO, number);
    }

    private static Computation rounded(Op op, Computation number) {
        return number.isDouble() ? Computation.of(op, number) : number;
    }
}
