package io.diagon.sql.ppl;

import io.diagon.settings.Setting;
import io.diagon.sql.plan.AddressOrder;
import io.diagon.sql.plan.ExpressionPlanner;
import io.diagon.sql.plan.Grouping;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.plan.Scope;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The plan of some commands. Each method returns a longer plan.
 *
 * @param columns a response has those of the star. The others are members of objects and metadata. One without a name
 *     ends with its command
 * @param outer the scope of the query around a subsearch
 */
record Pipe(
        Pipelines query,
        RelNode node,
        List<Column> columns,
        @Nullable Scope outer) {

    /** An expression with the name of its column. */
    record Named(String name, Expr value) {
        Named(Expr.Name field) {
            this(field.toString(), field);
        }
    }

    Pipe {
        query.countNode();
    }

    static Column column(String name, String label) {
        return new Column("", name, name, label, !name.isEmpty());
    }

    Tokens tokens() {
        return query.tokens;
    }

    <T> T setting(Setting<T> setting) {
        return query.execution.cluster().setting(setting);
    }

    Words words() {
        return query.words;
    }

    /** Reads the number that some commands begin with. */
    int count(int otherwise) {
        return tokens().peek().kind() == Token.Kind.NUMBER || tokens().peek().is("?")
                ? query.expressions.count()
                : otherwise;
    }

    /** @param arguments expressions and constants */
    Expr.Call call(String function, @Nullable Object... arguments) {
        return new Expr.Call(
                function, Arrays.stream(arguments).map(this::expression).toList(), query.offset());
    }

    Expr expression(@Nullable Object value) {
        return value instanceof Expr given
                ? given
                : new Expr.Literal(
                        value instanceof Integer number ? (Object) number.longValue() : value, query.offset());
    }

    Expr all(List<? extends Expr> conditions) {
        return conditions.size() > 1
                ? call("and", conditions.toArray())
                : expression(conditions.isEmpty() ? true : conditions.getFirst());
    }

    Expr present(List<? extends Expr> values) {
        return all(values.stream().map(value -> call("isnotnull", value)).toList());
    }

    /** The function over the rows from {@code first} to {@code last}, in the order of the input. */
    static Expr over(Expr.Call call, List<? extends Expr> partition, int first, int last) {
        return over(call, new Expr.Window(List.copyOf(partition), List.of(), new Expr.Frame(first, last)));
    }

    static Expr over(Expr.Call call, Expr.Window window) {
        return new Expr.Call(call.name(), call.arguments(), call.isDistinct(), null, window, call.offset());
    }

    Expr at(int column) {
        return new Expr.Column(column, query.offset());
    }

    Expr last() {
        return at(columns.size() - 1);
    }

    /** Returns -1 if no column has the name. */
    int find(String name) {
        return positions(column -> column.name().equals(name)).findFirst().orElse(-1);
    }

    IntStream positions(Predicate<Column> test) {
        return IntStream.range(0, columns.size()).filter(i -> test.test(columns.get(i)));
    }

    /** The columns of a response. */
    List<Named> visible() {
        return positions(Column::isInStar)
                .mapToObj(i -> new Named(columns.get(i).name(), at(i)))
                .toList();
    }

    ExpressionPlanner planner() {
        return new ExpressionPlanner(
                query.planning,
                new Scope(query.planning, columns, node.getRowType(), outer),
                query::subquery,
                Map.of(),
                null,
                false);
    }

    Type type(Expr value) {
        return RelTypes.typeOf(planner().plan(value));
    }

    RexNode reference(int column) {
        return RexInputRef.of(column, node.getRowType());
    }

    Pipe with(RelNode other, List<Column> otherColumns) {
        return new Pipe(query, other, List.copyOf(otherColumns), outer);
    }

    /** Counts the tables of a plan that runs twice. */
    Pipe again() {
        query.planning.countTable();
        return this;
    }

    Pipe where(Expr condition) {
        ExpressionPlanner planner = planner();
        return with(
                Relation.filter(
                        node, planner.condition(condition), planner.scope().takeCorrelations()),
                columns);
    }

    Pipe select(IntStream positions) {
        List<Integer> kept = positions.boxed().toList();
        if (kept.stream().map(columns::get).noneMatch(Column::isInStar)
                && columns.stream().anyMatch(Column::isInStar)) {
            throw query.invalid("the result has no field");
        }
        return kept.equals(positions(_ -> true).boxed().toList())
                ? this
                : with(
                        Relation.project(
                                node, kept.stream().map(this::reference).toList(), Set.of()),
                        kept.stream().map(columns::get).toList());
    }

    Pipe keep(Predicate<Column> test) {
        return select(positions(test));
    }

    Pipe shown() {
        return keep(Column::isInStar);
    }

    Pipe set(String name, Expr value) {
        return set(List.of(new Named(name, value)));
    }

    /** Replaces or appends columns. All values are over the present columns. */
    Pipe set(List<Named> assignments) {
        Projection result = new Projection(this);
        assignments.forEach(each -> result.set(each.name, each.value));
        return result.build();
    }

    /** Appends a column for the current command. */
    Pipe append(Expr value) {
        return set("", value);
    }

    /** Appends the number of each row in its partition, from 1. */
    Pipe numbered(List<? extends Expr> partition) {
        return append(over(call("row_number"), partition, -Integer.MAX_VALUE, 0));
    }

    Pipe firstOfEach(List<? extends Expr> partition, int count) {
        Pipe numbered = numbered(partition);
        return numbered.where(call("<=", numbered.last(), count));
    }

    /** Nulls are the smallest values. */
    static Expr.Order order(Expr key, boolean isDescending) {
        return new Expr.Order(key, isDescending, !isDescending);
    }

    Pipe sort(Expr key, boolean isDescending) {
        return sort(List.of(order(key, isDescending)));
    }

    Pipe sort(List<Expr.Order> order) {
        Pipe pipe = this;
        Map<Integer, RelFieldCollation> keys = new LinkedHashMap<>();
        for (Expr.Order each : order) {
            RexNode key = planner().plan(each.key());
            boolean isAddress = planner().addresses().isAddress(each.key(), key);
            int position = !isAddress && key instanceof RexInputRef column ? column.getIndex() : pipe.columns.size();
            pipe = position < columns.size()
                    ? pipe
                    : pipe.append(isAddress ? AddressOrder.key(each.key()) : each.key());
            keys.putIfAbsent(position, collation(position, each.isDescending()));
        }
        return with(Relation.sort(pipe.node, List.copyOf(keys.values()), 0, -1), pipe.columns);
    }

    static RelFieldCollation collation(int column, boolean isDescending) {
        return Relation.sortKey(column, isDescending, !isDescending);
    }

    Pipe head(int offset, int count) {
        return with(Relation.sort(node, List.of(), offset, count), columns);
    }

    /** @param results aggregates, and the keys of the groups */
    Pipe group(List<Named> results) {
        Grouping grouping = new Grouping(columns.size());
        ExpressionPlanner planner = planner().with(Map.of(), grouping, false);
        List<RexNode> values = new ArrayList<>();
        List<Column> named = new ArrayList<>();
        for (Named result : results) {
            RexNode value = planner.plan(result.value);
            if (!grouping.hasAggregate(value)) {
                grouping.addKey(value);
            }
            values.add(value);
            boolean isArray = result.value instanceof Expr.Call call
                    && Set.of("take", "values").contains(call.name());
            named.add(column(
                    result.name,
                    isArray
                            ? "array"
                            : planner.label(result.value, value)
                                    .replace("array", RelTypes.typeOf(value).toString())));
        }
        values.replaceAll(
                value -> grouping.rewrite(value, _ -> query.invalid("a field must be in an aggregate or after [by]")));
        return with(
                Relation.project(grouping.apply(node, planner.scope().takeCorrelations()), values, Set.of()), named);
    }
}
