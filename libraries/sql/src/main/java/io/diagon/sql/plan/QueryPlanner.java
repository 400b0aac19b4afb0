package io.diagon.sql.plan;

import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalIntersect;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalMinus;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * Turns a query of SQL into a plan of Calcite.
 *
 * @param named the queries of {@code WITH}. Each use plans one again
 */
public record QueryPlanner(Planning planning, Map<String, Supplier<Relation>> named) {
    /** Plans a top-level query, and trims unused fields if a search would otherwise read all of them. */
    public static Relation plan(Planning planning, Select query) {
        Relation result = new QueryPlanner(planning, Map.of()).plan(query, null);
        return planning.needsTrimming()
                ? new Relation(Trimmer.trim(planning, result.node()), result.columns())
                : result;
    }

    /** @param outer the scope of the query around a subquery */
    Relation plan(Select query, @Nullable Scope outer) {
        return switch (query) {
            case Select.Core core -> new SelectPlanner(this, core, from(core.from(), outer), outer).plan();
            case Select.Combination combination -> combine(combination, outer);
            case Select.Pipeline _ -> throw new IllegalArgumentException("only PPL has pipelines");
            case Select.Renamed renamed -> rename(plan(renamed.query(), outer), renamed);
            case Select.With with -> {
                QueryPlanner planner = this;
                for (Map.Entry<String, Select> table : with.tables().entrySet()) {
                    QueryPlanner before = planner;
                    Map<String, Supplier<Relation>> more = new HashMap<>(planner.named);
                    more.put(table.getKey(), () -> before.plan(table.getValue(), outer));
                    planner = new QueryPlanner(planning, more);
                }
                yield planner.plan(with.body(), outer);
            }
        };
    }

    private Relation rename(Relation rows, Select.Renamed list) {
        List<Relation.Column> columns = rows.columns();
        if (columns.size() != list.names().size()) {
            throw planning.text()
                    .invalid(list.offset(), "the list needs a name for each column [" + columns.size() + "]");
        }
        return new Relation(
                rows.node(),
                IntStream.range(0, columns.size())
                        .mapToObj(i -> columns.get(i).renamed(list.names().get(i), true))
                        .toList());
    }

    ExpressionPlanner expressions(List<Relation.Column> columns, RelDataType rowType, @Nullable Scope outer) {
        return new ExpressionPlanner(
                planning, new Scope(planning, columns, rowType, outer), this::plan, Map.of(), null, false);
    }

    private Relation from(Select.@Nullable From from, @Nullable Scope outer) {
        return switch (from) {
            case null -> {
                planning.countTable();
                yield new Relation(
                        LogicalValues.createOneRow(planning.calcite()),
                        List.of(new Relation.Column("", "", "", "", false)));
            }
            case Select.Table table ->
                named.getOrDefault(table.pattern(), () -> planning.scan(table.pattern()))
                        .get()
                        .named(table.alias().isEmpty() ? table.pattern() : table.alias());
            case Select.JoinUsing(Select.Join pairs, List<Expr.Name> fields) -> joinUsing(pairs, fields, outer);
            case Select.Derived derived -> plan(derived.query(), outer).named(derived.alias());
            case Select.Join join -> {
                Relation left = from(join.left(), outer);
                yield NestedTable.find(expressions(left.columns(), left.node().getRowType(), outer), join.right())
                        .map(objects -> objects.join(left, join))
                        .orElseGet(() -> join(join, left, from(join.right(), outer), outer));
            }
        };
    }

    private Relation join(Select.Join join, Relation left, Relation right, @Nullable Scope outer) {
        List<Relation.Column> columns =
                Stream.concat(left.columns().stream(), right.columns().stream()).toList();
        ExpressionPlanner expressions = expressions(
                columns,
                SqlValidatorUtil.createJoinType(
                        RelTypes.FACTORY, left.node().getRowType(), right.node().getRowType(), null, List.of()),
                outer);
        Expr on = join.condition();
        RexNode condition = on == null ? Expressions.literal(true) : expressions.condition(on);
        JoinRelType type = JoinRelType.valueOf(join.type().toUpperCase(Locale.ROOT));
        if (type == JoinRelType.INNER) {
            RelNode pairs =
                    LogicalJoin.create(left.node(), right.node(), List.of(), Expressions.literal(true), Set.of(), type);
            return new Relation(
                    Relation.filter(pairs, condition, expressions.scope().takeCorrelations()), columns);
        }
        if (on != null && RexUtil.SubQueryFinder.find(condition) != null) {
            throw expressions.invalid(on, "a subquery in the condition of an outer join is not supported");
        }
        return new Relation(
                LogicalJoin.create(
                        left.node(), right.node(), List.of(), RexUtil.flatten(RelTypes.REX, condition), Set.of(), type),
                columns);
    }

    /** Each common field becomes one of the first columns. The columns of its two sides then need their tables. */
    private Relation joinUsing(Select.Join pairs, List<Expr.Name> fields, @Nullable Scope outer) {
        Relation left = from(pairs.left(), outer);
        Relation right = from(pairs.right(), outer);
        int offset = fields.getFirst().offset();
        List<List<Expr.Column>> keys = fields.stream()
                .map(field -> List.of(
                        new Expr.Column(position(left, field), offset),
                        new Expr.Column(left.columns().size() + position(right, field), offset)))
                .toList();
        List<Expr> equalities = keys.stream()
                .<Expr>map(sides -> new Expr.Call("=", List.copyOf(sides), offset))
                .toList();
        Expr on = keys.size() == 1 ? equalities.getFirst() : new Expr.Call("and", equalities, offset);
        Relation joined = join(new Select.Join(pairs.type(), pairs.left(), pairs.right(), on), left, right, outer);

        List<Relation.Column> columns = new ArrayList<>(joined.columns());
        keys.stream()
                .flatMap(List::stream)
                .forEach(side ->
                        columns.set(side.index(), columns.get(side.index()).qualified()));
        List<RexNode> values = new ArrayList<>(joined.references(columns.size()));
        for (List<Expr.Column> sides : keys.reversed()) {
            int kept = (pairs.type().equals("right") ? sides.getLast() : sides.getFirst()).index();
            RexNode value = pairs.type().equals("full")
                    ? Expressions.call(
                            "coalesce",
                            joined.reference(kept),
                            joined.reference(sides.getLast().index()))
                    : joined.reference(kept);
            Relation.Column field = joined.columns().get(kept);
            Type type = RelTypes.typeOf(value);
            String label = type == RelTypes.typeOf(joined.reference(kept)) ? field.label() : type.toString();
            values.addFirst(value);
            columns.addFirst(new Relation.Column("", field.title(), field.title(), label, true));
        }
        return new Relation(Relation.project(joined.node(), values, Set.of()), columns);
    }

    private int position(Relation table, Expr.Name field) {
        return new Scope(planning, table.columns(), table.node().getRowType(), null).position(field);
    }

    private Relation combine(Select.Combination combination, @Nullable Scope outer) {
        List<Relation> sides = List.of(plan(combination.left(), outer), plan(combination.right(), outer));
        int width = sides.getFirst().columns().size();
        if (sides.getLast().columns().size() != width) {
            throw planning.text().invalid(combination.offset(), "both queries must have the same number of columns");
        }
        List<Type> types = IntStream.range(0, width)
                .mapToObj(i -> Type.widest(sides.stream()
                        .map(side -> RelTypes.typeOf(side.reference(i)))
                        .toList()))
                .toList();
        List<RelNode> inputs = sides.stream()
                .map(side -> Relation.project(
                        side.node(),
                        IntStream.range(0, width)
                                .mapToObj(i -> Expressions.convert(side.reference(i), types.get(i)))
                                .toList(),
                        Set.of()))
                .toList();
        RelNode node =
                switch (combination.operator()) {
                    case "union" -> LogicalUnion.create(inputs, combination.keepsDuplicates());
                    case "intersect" -> LogicalIntersect.create(inputs, false);
                    default -> LogicalMinus.create(inputs, false);
                };
        return new Relation(
                node,
                IntStream.range(0, width)
                        .mapToObj(i -> {
                            Relation.Column first = sides.getFirst().columns().get(i);
                            Relation.Column last = sides.getLast().columns().get(i);
                            String label = first.label().equals(last.label())
                                    ? first.label()
                                    : types.get(i).toString();
                            return new Relation.Column("", first.name(), first.title(), label, true);
                        })
                        .toList());
    }
}
