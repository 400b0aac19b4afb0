package io.diagon.sql.plan;

import io.diagon.sql.function.Lambda;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a field as a table, as in {@code FROM orders o, o.items i}.
 *
 * @param planner has the columns of the tables before it
 * @param field the column with the objects
 */
record NestedTable(ExpressionPlanner planner, Select.Table table, int field) {
    /** Returns empty unless the table is a field with objects. */
    static Optional<NestedTable> find(ExpressionPlanner planner, Select.@Nullable From from) {
        Scope scope = planner.scope();
        return !(from instanceof Select.Table table)
                ? Optional.empty()
                : IntStream.range(0, scope.columns().size())
                        .filter(i -> scope.columns().get(i).hasQualifiedName(table.pattern())
                                && RelTypes.typeOf(scope.reference(i)) == Type.STRUCT)
                        .mapToObj(i -> new NestedTable(planner, table, i))
                        .findFirst();
    }

    /** Plans {@code EXISTS (SELECT * FROM o.items i WHERE …)}. Returns empty for a subquery of any other table. */
    static Optional<RexNode> exists(ExpressionPlanner planner, Expr.Subquery subquery) {
        if (!(subquery.query() instanceof Select.Core select)) {
            return Optional.empty();
        }
        return find(planner, select.from()).map(objects -> {
            if (!subquery.isExists()
                    || select.items().stream().anyMatch(item -> item.value() instanceof Expr.Call)
                    || select.having() != null
                    || !select.groups().isEmpty()
                    || select.tail().offset() > 0
                    || select.tail().limit() == 0) {
                throw planner.invalid(
                        subquery, "a subquery of a field supports only EXISTS with a WHERE: write it as a join");
            }
            return RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NOT_NULL, objects.matching(select.where(), _ -> true));
        });
    }

    /** Makes a row for each object. The name of a member needs the alias if an earlier table has that name too. */
    Relation join(Relation left, Select.Join join) {
        if (!Set.of("inner", "left").contains(join.type())) {
            throw planner.planning().text().invalid(table.offset(), "a field supports only inner and left joins");
        }
        planner.planning().markForTrimming();
        Set<String> taken = left.columns().stream().map(Relation.Column::name).collect(Collectors.toSet());
        Predicate<String> isFree = name -> !taken.contains(name.split("\\.", 2)[0]);
        int last = left.columns().size();
        List<RexNode> values = new ArrayList<>(left.references(last));
        values.add(matching(join.condition(), isFree));
        RelNode rows = new Expansion(
                Relation.project(left.node(), values, Set.of()),
                last,
                join.type().equals("left"));

        RexNode object = RexInputRef.of(last, rows.getRowType());
        values.set(last, object);
        List<Relation.Column> columns = new ArrayList<>(left.columns());
        columns.add(new Relation.Column("", isFree.test(alias()) ? alias() : "", "", "object", false));
        boolean hidesField = alias().equals(column(field).name());
        new NestedCalls(planner).members(field, object).forEach((member, value) -> {
            String name = name(member);
            values.add(value);
            columns.add(new Relation.Column(
                    alias(),
                    isFree.test(name) || hidesField ? name : alias() + "." + name,
                    name,
                    column(member).label(),
                    !name.contains(".")));
            if (hidesField) {
                values.set(member, value);
            }
        });
        if (hidesField) {
            values.set(field, object);
        }
        return new Relation(Relation.project(rows, values, Set.of()), columns);
    }

    /** @param needsNoAlias whether a name alone means a member */
    private RexNode matching(@Nullable Expr condition, Predicate<String> needsNoAlias) {
        RexNode objects = planner.scope().reference(field);
        if (condition == null) {
            return objects;
        }
        RexNode number = Expressions.literal((long) table.offset());
        RexNode object = Lambda.call(Lambda.VARIABLE, Type.STRUCT, List.of(number));
        Map<String, RexNode> variables = new HashMap<>();
        if (needsNoAlias.test(alias())) {
            variables.put(alias(), object);
        }
        new NestedCalls(planner).members(field, object).forEach((member, value) -> {
            variables.put(alias() + "." + name(member), value);
            if (needsNoAlias.test(name(member))) {
                variables.put(name(member), value);
            }
        });
        RexNode body = planner.scope()
                .with(variables, () -> planner.with(Map.of(), null, false).condition(condition));
        if (RexUtil.SubQueryFinder.find(body) != null) {
            throw planner.invalid(condition, "a subquery in a condition on the objects of a field is not supported");
        }
        return Expressions.call("filter", objects, Lambda.call(Lambda.FUNCTION, Type.BOOLEAN, List.of(body, number)));
    }

    private String alias() {
        return table.alias().isEmpty() ? column(field).name() : table.alias();
    }

    private Relation.Column column(int position) {
        return planner.scope().columns().get(position);
    }

    private String name(int member) {
        return column(member).name().substring(column(field).name().length() + 1);
    }
}
