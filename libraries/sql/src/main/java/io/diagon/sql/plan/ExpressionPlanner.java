package io.diagon.sql.plan;

import com.google.common.collect.ImmutableList;
import io.diagon.error.SearchException;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.ArrayFunctions;
import io.diagon.sql.function.FunctionDeclaration;
import io.diagon.sql.function.Functions;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.function.WindowFunction;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Translates the expressions of one clause.
 *
 * @param aliases of the select list. A field with the same name wins
 * @param grouping collects the aggregates; null: the clause may have none
 * @param allowsWindows whether the clause may have window functions
 */
public record ExpressionPlanner(
        Planning planning,
        Scope scope,
        BiFunction<Select, Scope, Relation> subqueries,
        Map<String, Expr> aliases,
        @Nullable Grouping grouping,
        boolean allowsWindows) {
    public static final Set<String> COMPARISONS = Set.of("=", "<=>", "<", "<=", ">", ">=", "between", "in");

    private static final Map<String, Type> CASTS = byNames(Map.of(
            "boolean bool", Type.BOOLEAN,
            "int integer short smallint byte tinyint", Type.INTEGER,
            "long bigint signed", Type.LONG,
            "float real", Type.FLOAT,
            "double decimal numeric", Type.DOUBLE,
            "string keyword text char varchar", Type.KEYWORD,
            "date", Type.DATE,
            "time", Type.TIME,
            "timestamp datetime", Type.TIMESTAMP));

    private static final Map<String, Type> CLOCKS = byNames(Map.of(
            "now sysdate current_timestamp localtime localtimestamp utc_timestamp", Type.TIMESTAMP,
            "curdate current_date utc_date", Type.DATE,
            "curtime current_time utc_time", Type.TIME));

    private static Map<String, Type> byNames(Map<String, Type> types) {
        Map<String, Type> byName = new HashMap<>();
        types.forEach((names, type) -> Stream.of(names.split(" ", -1)).forEach(name -> byName.put(name, type)));
        return byName;
    }

    /** Returns a planner for another clause with the same scope. A null grouping forbids aggregates. */
    public ExpressionPlanner with(
            Map<String, Expr> otherAliases, @Nullable Grouping otherGrouping, boolean hasWindows) {
        return new ExpressionPlanner(planning, scope, subqueries, otherAliases, otherGrouping, hasWindows);
    }

    /** Plans comparisons, sorts and extremes of IP addresses in this clause. */
    public AddressOrder addresses() {
        return new AddressOrder(this);
    }

    /** Plans the expression and converts it to a boolean; see {@link Expressions#condition}. */
    public RexNode condition(Expr expression) {
        return Expressions.condition(plan(expression));
    }

    /** Returns the value of an expression. Fails if it is null or not constant. */
    public Object constant(Expr expression) {
        Object value = RelTypes.constant(plan(expression));
        if (value == null) {
            throw invalid(expression, "expected a constant");
        }
        return value;
    }

    /** Returns one node for each expression, in the same order, as an unmodifiable list. */
    public List<RexNode> plan(List<Expr> expressions) {
        return expressions.stream().map(this::plan).toList();
    }

    /** Resolves names and functions, and adds aggregates to the grouping. Fails for an unknown name. */
    public RexNode plan(Expr expression) {
        planning.execution().step();
        return switch (expression) {
            case Expr.Literal literal ->
                planning.text().located(literal.offset(), () -> Expressions.literal(literal.value()));
            case Expr.Column column -> scope.reference(column.index());
            case Expr.Star star -> throw invalid(star, "a star is not allowed here");
            case Expr.Name name ->
                scope.resolve(name)
                        .or(() -> Optional.ofNullable(aliases.get(name.toString()))
                                .map(with(Map.of(), grouping, allowsWindows)::plan))
                        .orElseThrow(() -> scope.unknown(name));
            case Expr.Subquery subquery -> NestedTable.exists(this, subquery).orElseGet(() -> subquery(subquery));
            case Expr.Call call when addresses().isExtreme(call) -> addresses().extreme(call);
            case Expr.Call call when call.window() != null -> new Windows(this).plan(call, call.window());
            case Expr.Call call
            when NestedCalls.isCall(call) && planning.dialect().equals(Dialect.SQL) -> new NestedCalls(this).plan(call);
            case Expr.Call call ->
                planning.dialect()
                        .plan(this, call)
                        .or(() -> Aggregate.find(call.name())
                                .filter(function -> function != Aggregate.SINGLE_VALUE)
                                .map(function -> aggregate(function, call)))
                        .or(() -> new RelevanceCalls(this).plan(call))
                        .orElseGet(() -> scalar(call));
        };
    }

    /** Creates an ILLEGAL_ARGUMENT error with the line and the column of the expression. */
    public SearchException invalid(Expr place, String reason) {
        return planning.text().invalid(place.offset(), reason);
    }

    /** Fails with ILLEGAL_ARGUMENT unless the number of arguments is within both bounds, inclusive. */
    public void checkArguments(Expr.Call call, int min, int max) {
        int count = call.arguments().size();
        if (count < min || count > max) {
            String wanted = min == max ? "" + min : count < min ? "at least " + min : "at most " + max;
            throw invalid(call, "[" + call.name() + "] takes " + wanted + " arguments, but has " + count);
        }
    }

    /** The arguments of an aggregate. {@code COUNT} of a constant has none. */
    List<RexNode> aggregateArguments(Aggregate function, Expr.Call call) {
        List<RexNode> arguments = arguments(function.declaration(), call);
        boolean countsRows = function == Aggregate.COUNT
                && !call.isDistinct()
                && arguments.stream().allMatch(each -> each instanceof RexLiteral literal && !literal.isNull());
        return countsRows ? List.of() : arguments;
    }

    List<RexNode> arguments(FunctionDeclaration function, Expr.Call call) {
        checkArguments(call, function.minArguments(), function.parameters().size());
        return plan(call.arguments());
    }

    private RexNode aggregate(Aggregate function, Expr.Call call) {
        if (grouping == null) {
            throw invalid(call, "an aggregate is not allowed here");
        }
        ExpressionPlanner inner = with(Map.of(), null, false);
        return grouping.add(
                function,
                inner.aggregateArguments(function, call),
                call.isDistinct(),
                call.filter() == null ? null : inner.condition(call.filter()));
    }

    private RexNode subquery(Expr.Subquery subquery) {
        planning.countSubquery();
        Relation inner = subqueries.apply(subquery.query(), scope);
        if (subquery.isExists()) {
            return RexSubQuery.exists(inner.node());
        }
        List<Expr> operands =
                subquery.operand() instanceof Expr.Call row && row.name().equals("row")
                        ? row.arguments()
                        : Stream.ofNullable(subquery.operand()).toList();
        if (inner.columns().size() != Math.max(1, operands.size())) {
            throw invalid(
                    subquery,
                    "this subquery must have " + (operands.size() > 1 ? operands.size() + " columns" : "one column"));
        }
        if (subquery.operand() == null) {
            return RexSubQuery.scalar(inner.node());
        }
        List<RexNode> values = new ArrayList<>();
        List<RexNode> columns = new ArrayList<>();
        for (RexNode operand : plan(operands)) {
            RexNode column = inner.reference(columns.size());
            values.add(Expressions.widen(operand, column));
            columns.add(Expressions.widen(column, operand));
        }
        if (!subquery.operator().equals("=")) {
            if (addresses().isAddress(operands.getFirst(), values.getFirst())
                    || inner.columns().getFirst().label().equals("ip")) {
                values.replaceAll(AddressOrder::key);
                columns.replaceAll(AddressOrder::key);
            }
            return Expressions.call(
                    "compare with any",
                    values.getFirst(),
                    Expressions.literal(subquery.operator()),
                    extremes(inner, columns.getFirst()));
        }
        return RexSubQuery.in(Relation.project(inner.node(), columns, Set.of()), ImmutableList.copyOf(values));
    }

    /** An inequality holds for any row if it holds for the least or the greatest. So the engine can read the rows. */
    private static RexNode extremes(Relation rows, RexNode column) {
        Grouping all = new Grouping(rows.columns().size());
        RexNode isNull = Expressions.choose(List.of(
                RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NULL, column),
                Expressions.literal(1L),
                Expressions.literal(0L)));
        RexNode extremes = Expressions.call(
                "extremes of rows",
                all.add(Aggregate.MIN, List.of(column), false, null),
                all.add(Aggregate.MAX, List.of(column), false, null),
                all.add(Aggregate.MAX, List.of(isNull), false, null));
        return RexSubQuery.scalar(Relation.project(
                all.apply(rows.node(), Set.of()),
                List.of(RexUtil.shift(extremes, -rows.columns().size())),
                Set.of()));
    }

    private RexNode scalar(Expr.Call call) {
        String name = call.name();
        if (call.isDistinct() || call.filter() != null) {
            throw invalid(call, "only an aggregate has DISTINCT or FILTER");
        }
        Type clock = CLOCKS.get(name);
        if (clock != null) {
            checkArguments(call, 0, 1);
            return Expressions.convert(Expressions.literal(planning.now()), clock);
        }
        List<RexNode> arguments =
                name.equals("unix_timestamp") && call.arguments().isEmpty()
                        ? List.of(Expressions.literal(planning.now()))
                        : plan(call.arguments());
        return scalar(
                call,
                COMPARISONS.contains(name) ? addresses().keys(call, arguments).orElse(arguments) : arguments);
    }

    /** Translates a call of a function of one row whose arguments are translated. */
    public RexNode scalar(Expr.Call call, List<RexNode> arguments) {
        String name = call.name();
        if (Set.of("not", "isnull", "isnotnull", "typeof", "if", "cast").contains(name)) {
            int count = name.equals("if") ? 3 : name.equals("cast") ? 2 : 1;
            checkArguments(call, count, count);
        }
        return switch (name) {
            case "and", "or" -> {
                checkArguments(call, 2, Integer.MAX_VALUE);
                SqlOperator operator = name.equals("and") ? SqlStdOperatorTable.AND : SqlStdOperatorTable.OR;
                List<RexNode> conditions =
                        arguments.stream().map(Expressions::condition).toList();
                yield RelTypes.REX.makeCall(operator, RexUtil.flatten(conditions, operator));
            }
            case "not" -> RelTypes.REX.makeCall(SqlStdOperatorTable.NOT, Expressions.condition(arguments.getFirst()));
            case "isnull" -> RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NULL, arguments);
            case "isnotnull" -> RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NOT_NULL, arguments);
            case "<=>" ->
                planning.text()
                        .located(
                                call.offset(),
                                () -> Expressions.notDistinct(arguments.getFirst(), arguments.getLast()));
            case "grouping" -> {
                checkArguments(call, 1, Integer.SIZE - 1);
                if (grouping == null || !arguments.stream().allMatch(grouping::isKey)) {
                    throw invalid(call, "[grouping] takes keys of GROUP BY");
                }
                yield grouping.addIndicator(arguments);
            }
            case "case", "if" -> Expressions.choose(arguments);
            case "typeof" ->
                Expressions.literal(
                        label(call.arguments().getFirst(), arguments.getFirst()).toUpperCase(Locale.ROOT));
            case "cast" -> {
                String type = String.valueOf(RelTypes.valueOf((RexLiteral) arguments.getLast()));
                yield Expressions.convert(
                        arguments.getFirst(),
                        Optional.ofNullable(CASTS.get(type))
                                .orElseThrow(() -> planning.unknown("type", type, CASTS.keySet(), call.offset())));
            }
            case "=", "<", "<=", ">", ">=", "between", "in" -> {
                checkArguments(
                        call,
                        Functions.get(name).minArguments(),
                        Functions.get(name).maxArguments());
                yield planning.text()
                        .located(
                                call.offset(),
                                () -> Expressions.compare(name, new DateLiterals(planning, scope).read(arguments)));
            }
            default -> {
                Scalar function = Functions.find(name).orElseThrow(() -> unknownFunction(call));
                if (!call.arguments().isEmpty() || arguments.isEmpty()) {
                    checkArguments(call, function.minArguments(), function.maxArguments());
                }
                yield Expressions.call(function, arguments);
            }
        };
    }

    SearchException unknownFunction(Expr.Call call) {
        if (WindowFunction.find(call.name()).isPresent()) {
            return invalid(call, "[" + call.name() + "] needs OVER");
        }
        List<String> names = Stream.of(
                        Functions.names(),
                        planning.dialect().names(),
                        CLOCKS.keySet(),
                        List.of(WindowFunction.values()),
                        List.of(Aggregate.values()))
                .flatMap(Collection::stream)
                .map(each -> each.toString().toLowerCase(Locale.ROOT))
                .toList();
        return planning.unknown("function", call.name(), names, call.offset());
    }

    /** The name of the type. A field keeps that of its mapping. */
    public String label(Expr expression, RexNode value) {
        return (expression instanceof Expr.Name || expression instanceof Expr.Column)
                        && value instanceof RexInputRef column
                        && column.getIndex() < scope.columns().size()
                ? scope.columns().get(column.getIndex()).label()
                : ArrayFunctions.isArray(value)
                        ? "array"
                        : RelTypes.typeOf(value).toString();
    }
}
