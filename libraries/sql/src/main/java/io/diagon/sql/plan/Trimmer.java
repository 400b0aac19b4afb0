package io.diagon.sql.plan;

import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.RelFactories;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql2rel.RelFieldTrimmer;
import org.apache.calcite.tools.RelBuilder;
import org.apache.calcite.util.ImmutableBitSet;

/** Removes the columns that no later node reads, also below an {@link Expansion}. */
public final class Trimmer extends RelFieldTrimmer {
    Trimmer(RelBuilder builder) {
        super(null, builder);
    }

    /** Trims a plan of one table. The optimizer trims the others. */
    public static RelNode trim(Planning planning, RelNode plan) {
        return planning.hasSeveralTables() ? plan : trimAll(plan);
    }

    static RelNode trimAll(RelNode plan) {
        return new Trimmer(RelFactories.LOGICAL_BUILDER
                        .create(plan.getCluster(), null)
                        .transform(config -> config.withSimplify(false).withAggregateUnique(true)))
                .trim(plan);
    }

    /** Calcite would add a column to the rows of an index without fields. */
    @Override
    public RelNode trim(RelNode plan) {
        return plan.getRowType().getFieldCount() == 0 || comparesEmptyRows(plan) ? plan : super.trim(plan);
    }

    private static boolean comparesEmptyRows(RelNode node) {
        return ((node instanceof SetOp || node instanceof LogicalAggregate)
                        && node.getRowType().getFieldCount() == 0)
                || node.getInputs().stream().anyMatch(Trimmer::comparesEmptyRows);
    }

    /** Calcite would pass on the columns that only the condition reads, and a search with a limit would fetch them. */
    @Override
    public TrimResult trimFields(Filter node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        TrimResult all = super.trimFields(node, used, extra);
        RelDataType row = all.left.getRowType();
        if (used.isEmpty() || used.cardinality() == row.getFieldCount()) {
            return all;
        }
        List<RexNode> columns = used.stream()
                .<RexNode>mapToObj(column -> RexInputRef.of(all.right.getTarget(column), row))
                .toList();
        return result(
                Relation.project(all.left, columns, Set.of()),
                createMapping(used, node.getRowType().getFieldCount()));
    }

    /** Calcite calls it by reflection. */
    public TrimResult trimFields(Expansion node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        TrimResult input = trimChild(node, node.getInput(), used.set(node.column), extra);
        return result(new Expansion(input.left, input.right.getTarget(node.column), node.isOuter), input.right);
    }
}
