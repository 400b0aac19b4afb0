package io.diagon.sql.ppl;

import com.google.common.collect.Lists;
import io.diagon.sql.plan.ExpressionPlanner;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.plan.NestedOrigins;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** Collects the new columns of one step. */
final class Projection {
    final ExpressionPlanner planner;
    private final Pipe input;
    private final List<Column> columns;
    private final List<RexNode> values;

    Projection(Pipe input) {
        this.input = input;
        this.planner = input.planner().with(Map.of(), null, true);
        this.columns = new ArrayList<>(input.columns());
        this.values = new ArrayList<>(RelTypes.REX.identityProjects(input.node().getRowType()));
    }

    static boolean isMember(Column column, String object) {
        return !column.isInStar()
                && column.name().startsWith(object)
                && column.name().startsWith(".", object.length());
    }

    Projection set(String name, Expr expression) {
        RexNode value = planner.plan(expression);
        return set(
                name,
                value,
                planner.addresses().isAddress(expression, value) ? "ip" : planner.label(expression, value));
    }

    /** The members of a replaced object come from the new value. */
    Projection set(String name, RexNode value, String label) {
        input.query().execution.step();
        int position =
                name.isEmpty() ? -1 : Lists.transform(columns, Column::name).indexOf(name);
        if (position < 0) {
            columns.add(Pipe.column(name, label));
            values.add(value);
            return this;
        }
        Column old = columns.get(position);
        columns.set(position, new Column(old.table(), name, old.title(), label, true));
        values.set(position, value);
        Set<String> nested = NestedOrigins.paths(input.columns());
        input.positions(column -> isMember(column, name)).forEach(i -> {
            Column member = input.columns().get(i);
            if (RelTypes.typeOf(value) != Type.STRUCT || RelTypes.typeOf(input.reference(position)) != Type.STRUCT) {
                columns.set(i, Pipe.column("", ""));
                return;
            }
            // A multi-field has the value of its parent.
            String path = FieldNames.isMultiField(input, member) ? FieldNames.parent(member) : member.name();
            values.set(
                    i,
                    Expressions.convert(
                            NestedOrigins.member(value, name + ".", path, nested), RelTypes.typeOf(values.get(i))));
        });
        return this;
    }

    /**
     * Calcite merges steps by copying their expressions, and each copy of {@code rand()} has another value. It never
     * merges across an expansion.
     */
    Pipe build() {
        if (values.stream().allMatch(RexUtil::isDeterministic)) {
            return project();
        }
        set("", input.expression(0));
        return ArrayCommands.expand(project(), columns.size() - 1).select(IntStream.range(0, columns.size() - 1));
    }

    private Pipe project() {
        return input.with(Relation.project(input.node(), values, planner.scope().takeCorrelations()), columns);
    }
}
