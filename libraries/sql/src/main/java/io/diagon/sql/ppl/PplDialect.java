package io.diagon.sql.ppl;

import io.diagon.settings.QuerySettings;
import io.diagon.sql.function.Functions;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.plan.Dialect;
import io.diagon.sql.plan.ExpressionPlanner;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/** The calls that differ from SQL. Where a number is needed, a text that is none is null. */
record PplDialect(Lambdas lambdas) implements Dialect {
    private static final Set<String> ARITHMETIC = Set.of("add", "subtract", "multiply", "divide", "mod");

    @Override
    public Set<String> names() {
        return Set.of("ilike", "ispresent", "mvmap", "case", "if", "isnull", "isnotnull", "typeof", "cast");
    }

    @Override
    public Optional<RexNode> plan(ExpressionPlanner planner, Expr.Call call) {
        if (ExpressionPlanner.COMPARISONS.contains(call.name()) || ARITHMETIC.contains(call.name())) {
            return Optional.of(operator(planner, call));
        }
        List<Expr> arguments = call.arguments();
        return Optional.ofNullable(
                switch (call.name()) {
                    case "forall", "exists", "filter", "transform", "reduce", "mvmap", "mvfind" ->
                        lambdas.plan(planner, call);
                    case "->", "row" -> throw planner.invalid(call, "a lambda or a list is not allowed here");
                    case "geoip" -> throw planner.invalid(call, "the function [geoip] is not supported");
                    case "ispresent" -> planner.plan(new Expr.Call("isnotnull", arguments, call.offset()));
                    case "replace" -> planner.plan(new Expr.Call("regexp_replace", arguments, call.offset()));
                    case "regexp" -> planner.plan(new Expr.Call("regexp_match", arguments, call.offset()));
                    case "like", "ilike", "contains" -> like(planner, call);
                    case "modulus" -> operator(planner, new Expr.Call("mod", arguments, call.offset()));
                    case "floor", "ceil", "ceiling" -> {
                        planner.checkArguments(call, 1, 1);
                        RexNode number = asNumber(planner.plan(arguments.getFirst()));
                        Type type = RelTypes.typeOf(number);
                        yield Expressions.call(
                                Functions.get(call.name()).returning(type.isNumeric() ? type : Type.DOUBLE),
                                List.of(number));
                    }
                    case "cast" -> cast(planner, call);
                    case "case" -> {
                        planner.checkArguments(call, 2, Integer.MAX_VALUE);
                        yield Expressions.choose(Stream.concat(
                                        planner.plan(arguments).stream(),
                                        Stream.of(Expressions.literal(null)).limit(1 - arguments.size() % 2))
                                .toList());
                    }
                    case "coalesce" ->
                        planner.scalar(
                                call,
                                arguments.stream()
                                        .map(each -> each instanceof Expr.Name name
                                                ? planner.scope().resolve(name).orElse(Expressions.literal(null))
                                                : planner.plan(each))
                                        .toList());
                    case "typeof" -> {
                        planner.checkArguments(call, 1, 1);
                        yield Expressions.literal(Pipelines.typeName(
                                        planner.label(arguments.getFirst(), planner.plan(arguments.getFirst())))
                                .toUpperCase(Locale.ROOT));
                    }
                    case "eval" -> {
                        planner.checkArguments(call, 1, 1);
                        RexNode value = planner.plan(arguments.getFirst());
                        yield RelTypes.typeOf(value) == Type.BOOLEAN
                                ? Expressions.choose(List.of(value, Expressions.literal(1L), Expressions.literal(null)))
                                : value;
                    }
                    case "max", "min", "sum", "avg" -> planner.grouping() == null ? ofArguments(planner, call) : null;
                    case "earliest", "latest" -> planner.grouping() == null ? timeRange(planner, call) : null;
                    default -> null;
                });
    }

    private static RexNode operator(ExpressionPlanner planner, Expr.Call call) {
        List<RexNode> operands = planner.plan(call.arguments());
        List<Type> types = operands.stream().map(RelTypes::typeOf).toList();
        if (call.name().equals("add") && types.equals(List.of(Type.KEYWORD, Type.KEYWORD))) {
            return Expressions.call(Functions.get("concat"), operands);
        }
        if (call.name().equals("divide") && types.stream().allMatch(Type::isWhole) && !isLegacy(planner)) {
            return planner.scalar(
                    call,
                    operands.stream()
                            .map(each -> Expressions.convert(each, Type.DOUBLE))
                            .toList());
        }
        if (call.name().equals("mod") && operands.size() == 2) {
            return remainder(operands.stream().map(PplDialect::asNumber).toList());
        }
        Optional<List<RexNode>> keys = ARITHMETIC.contains(call.name())
                ? Optional.empty()
                : planner.addresses().keys(call, operands);
        if (keys.isPresent()) {
            return planner.scalar(call, keys.get());
        }
        // The engine looks up a whole number among the terms of a field.
        boolean isLookup = Set.of("=", "in").contains(call.name())
                && operands.stream()
                        .skip(1)
                        .allMatch(each -> each instanceof RexLiteral
                                && !RelTypes.typeOf(each).equals(Type.DOUBLE))
                && !operands.stream().allMatch(RexLiteral.class::isInstance);
        boolean needsNumbers =
                ARITHMETIC.contains(call.name()) || (!isLookup && types.stream().anyMatch(Type::isNumeric));
        boolean needsBooleans =
                types.stream().filter(type -> type != Type.BOOLEAN).count() == 1;
        return planner.scalar(
                call,
                operands.stream()
                        .map(each -> needsNumbers ? asNumber(each) : needsBooleans ? asBoolean(each) : each)
                        .toList());
    }

    private static RexNode asBoolean(RexNode value) {
        return RelTypes.typeOf(value) == Type.KEYWORD ? Expressions.call("boolean or null", value) : value;
    }

    private static RexNode asNumber(RexNode value) {
        return RelTypes.typeOf(value) == Type.KEYWORD ? Expressions.call("tonumber", value) : value;
    }

    /** As in OpenSearch, it has the wider type of both operands, and {@code 3.1 % 2} is 1.1. */
    private static RexNode remainder(List<RexNode> operands) {
        Type type = Type.widest(operands.stream().map(RelTypes::typeOf).toList());
        Scalar function = Functions.get(type == Type.FLOAT || type == Type.DOUBLE ? "decimal mod" : "mod");
        return Expressions.call(type.isNumeric() ? function.returning(type) : function, operands);
    }

    private static boolean isLegacy(ExpressionPlanner planner) {
        return planner.planning().execution().cluster().setting(QuerySettings.LEGACY_SYNTAX);
    }

    static String escapeLike(String text) {
        return text.replaceAll("[%_\\\\]", "\\\\$0");
    }

    private static RexNode like(ExpressionPlanner planner, Expr.Call call) {
        planner.checkArguments(call, 2, call.name().equals("like") ? 3 : 2);
        List<Expr> arguments = call.arguments();
        boolean hasCase = arguments.size() == 3
                ? Values.toBoolean(constant(planner, arguments.getLast()))
                : call.name().equals("like") && !isLegacy(planner);
        return Expressions.call(
                hasCase ? "like with case" : "like",
                planner.plan(arguments.getFirst()),
                call.name().equals("contains")
                        ? Expressions.literal("%" + escapeLike(constant(planner, arguments.get(1))) + "%")
                        : planner.plan(arguments.get(1)));
    }

    private static String constant(ExpressionPlanner planner, Expr expression) {
        return Values.toText(planner.constant(expression));
    }

    private static String castType(Expr.Call call) {
        return String.valueOf(((Expr.Literal) call.arguments().getLast()).value());
    }

    private static RexNode cast(ExpressionPlanner planner, Expr.Call call) {
        planner.checkArguments(call, 2, 2);
        List<RexNode> operands = planner.plan(call.arguments());
        RexNode value = operands.getFirst();
        if (Set.of("ip", "json").contains(castType(call))) {
            return Expressions.call(castType(call), value);
        }
        RexNode result = planner.scalar(call, operands);
        Type type = RelTypes.typeOf(result);
        if (RelTypes.typeOf(value) == Type.KEYWORD && type.isNumeric()) {
            return Expressions.convert(Expressions.call("number or null", value), type);
        }
        return RelTypes.typeOf(value) == Type.BOOLEAN && type == Type.KEYWORD
                ? Expressions.call("tostring", value)
                : result;
    }

    private static RexNode ofArguments(ExpressionPlanner planner, Expr.Call call) {
        planner.checkArguments(call, 1, Integer.MAX_VALUE);
        List<RexNode> values = planner.plan(call.arguments());
        return switch (call.name()) {
            case "sum" -> sum(values);
            case "avg" -> Expressions.call("divide", sum(values), Expressions.literal((double) values.size()));
            default -> Expressions.call(Functions.get(call.name() + " of"), values);
        };
    }

    /** The tree is balanced, so it stays shallow. */
    private static RexNode sum(List<RexNode> values) {
        int half = values.size() / 2;
        return half == 0
                ? values.getFirst()
                : Expressions.call("add", sum(values.subList(0, half)), sum(values.subList(half, values.size())));
    }

    private static RexNode timeRange(ExpressionPlanner planner, Expr.Call call) {
        planner.checkArguments(call, 2, 2);
        String text = constant(planner, call.arguments().getFirst());
        RexNode time = planner.planning()
                .text()
                .located(call.offset(), () -> Expressions.literal(RelativeTimes.parse(text, planner.planning())));
        return Expressions.compare(
                call.name().equals("latest") ? "<=" : ">=",
                List.of(planner.plan(call.arguments().getLast()), time));
    }
}
