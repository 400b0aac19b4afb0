package io.diagon.sql.plan;

import io.diagon.sql.function.Lambda;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * The function {@code nested} of SQL. In the select list and in {@code GROUP BY}, it makes a row for each object of its
 * path. For any other path, it stands for the values of all objects. {@code nested(path, condition)} holds if one
 * object fulfills the whole condition.
 */
record NestedCalls(ExpressionPlanner planner) {
    private static final String NAME = "nested";

    static boolean isCall(Expr expression) {
        return expression instanceof Expr.Call call && call.name().equals(NAME);
    }

    /** Visits each call once, although {@code CASE} shares its subject among its branches. */
    private static Stream<Expr.Call> callsIn(Expr expression, Set<Expr> seen) {
        return !(expression instanceof Expr.Call call) || !seen.add(call)
                ? Stream.empty()
                : isCall(call) ? Stream.of(call) : call.arguments().stream().flatMap(each -> callsIn(each, seen));
    }

    private static boolean hasCondition(Expr.Call call) {
        return call.arguments().size() == 2 && call.arguments().getLast() instanceof Expr.Call;
    }

    private List<Relation.Column> columns() {
        return planner.scope().columns();
    }

    /** The column of the first argument; for a star, that of its object. */
    private int field(Expr.Call call) {
        planner.checkArguments(call, 1, 2);
        Expr.Name name =
                switch (call.arguments().getFirst()) {
                    case Expr.Name given -> given;
                    case Expr.Star star -> new Expr.Name(List.of(star.table()), star.offset());
                    case Expr.Literal(String text, int offset) -> new Expr.Name(List.of(text), offset);
                    default ->
                        throw planner.invalid(call, "[nested] takes a field and its path, or a path and a condition");
                };
        return planner.scope().position(name);
    }

    /** The nested objects around the field, from the outside in. */
    private List<Integer> paths(Expr.Call call) {
        int field = field(call);
        List<Integer> paths = IntStream.range(0, columns().size())
                .filter(i -> columns().get(i).label().equals(NAME) && contains(i, field))
                .boxed()
                .toList();
        if (paths.isEmpty()
                || (call.arguments().size() == 2
                        && call.arguments().getLast() instanceof Expr.Name path
                        && !paths.contains(planner.scope().find(path)))) {
            throw planner.invalid(call, "the field is not in such a nested object");
        }
        return paths;
    }

    private boolean contains(int object, int field) {
        return columns().get(object).table().equals(columns().get(field).table())
                && (columns().get(field).name() + ".")
                        .startsWith(columns().get(object).name() + ".");
    }

    /** The values of the columns within one object of a path. A multi-field has that of its parent. */
    Map<Integer, RexNode> members(int path, RexNode object) {
        Map<Integer, RexNode> members = new TreeMap<>();
        Map<String, RexNode> leaves = new HashMap<>();
        Set<String> nested = NestedOrigins.paths(columns());
        IntStream.range(0, columns().size())
                .filter(i -> i != path && contains(path, i))
                .forEach(i -> {
                    String name = columns().get(i).name();
                    Type type = RelTypes.typeOf(planner.scope().reference(i));
                    RexNode value = leaves.getOrDefault(
                            name.substring(0, name.lastIndexOf('.')),
                            NestedOrigins.member(object, columns().get(path).name() + ".", name, nested));
                    if (type != Type.STRUCT) {
                        leaves.put(name, value);
                    }
                    members.put(i, Expressions.convert(value, type));
                });
        return members;
    }

    /** Makes the rows of objects, and applies {@code WHERE}. */
    RelNode rows(RelNode input, Select.Core select) {
        Set<Expr> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Integer> paths = Stream.concat(select.items().stream().map(Select.Item::value), select.groups().stream())
                .flatMap(each -> callsIn(each, seen))
                .filter(call -> !hasCondition(call))
                .flatMap(call -> paths(call).stream())
                .distinct()
                .toList();
        RexNode where = select.where() == null ? Expressions.literal(true) : planner.condition(select.where());
        Set<CorrelationId> correlations = planner.scope().takeCorrelations();
        if (paths.isEmpty()) {
            return Relation.filter(input, where, correlations);
        }

        RelNode node = input;
        for (int path : paths) {
            List<RexNode> values = new ArrayList<>(RelTypes.REX.identityProjects(node.getRowType()));
            members(path, values.get(path)).forEach(values::set);
            node = Relation.project(new Expansion(node, path), values, Set.of());
        }
        planner.planning().markForTrimming();
        return Relation.filter(node, where, correlations);
    }

    /** Replaces {@code nested(path.*)} by an item for each field. */
    Stream<Select.Item> items(Select.Item item) {
        if (!(item.value() instanceof Expr.Call call) || !isCall(call) || hasCondition(call)) {
            return Stream.of(item);
        }
        int field = field(call);
        Function<Integer, Expr> name = i -> new Expr.Call(
                NAME,
                call.offset(),
                new Expr.Name(List.of(columns().get(i).table(), columns().get(i).name()), call.offset()));
        return !(call.arguments().getFirst() instanceof Expr.Star)
                ? Stream.of(item)
                : IntStream.range(0, columns().size())
                        .filter(i -> contains(field, i)
                                && columns().get(i).name().lastIndexOf('.')
                                        == columns().get(field).name().length())
                        .mapToObj(i -> new Select.Item(
                                name.apply(i), "nested(" + columns().get(i).name() + ")", ""));
    }

    RexNode plan(Expr.Call call) {
        int path = paths(call).getLast();
        if (!hasCondition(call)) {
            return planner.scope().reference(field(call));
        }
        RexNode number = Expressions.literal((long) call.offset());
        Map<Integer, RexNode> members = members(path, Lambda.call(Lambda.VARIABLE, Type.STRUCT, List.of(number)));
        RexNode body = planner.with(Map.of(), null, false)
                .condition(call.arguments().getLast())
                .accept(new RexShuttle() {
                    @Override
                    public RexNode visitInputRef(RexInputRef column) {
                        return members.getOrDefault(column.getIndex(), column);
                    }

                    @Override
                    public RexNode visitSubQuery(RexSubQuery subquery) {
                        throw planner.invalid(call, "a subquery in [nested] is not supported");
                    }
                });
        return RelTypes.REX.makeCall(
                SqlStdOperatorTable.IS_TRUE,
                Expressions.call(
                        "exists",
                        planner.scope().reference(path),
                        Lambda.call(Lambda.FUNCTION, Type.BOOLEAN, List.of(body, number))));
    }
}
