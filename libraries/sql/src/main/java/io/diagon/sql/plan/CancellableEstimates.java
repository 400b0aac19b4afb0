package io.diagon.sql.plan;

import io.diagon.sql.run.Execution;
import java.util.Set;
import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.metadata.RelColumnOrigin;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Calcite's estimates, with a check for cancellation. One rule orders all joins in a single call, and asks for these
 * estimates in its loops.
 */
final class CancellableEstimates extends RelMetadataQuery {
    private final Execution execution;

    CancellableEstimates(Execution execution) {
        this.execution = execution;
    }

    @Override
    public Double getRowCount(RelNode node) {
        execution.step();
        return super.getRowCount(node);
    }

    @Override
    public @Nullable RelOptCost getCumulativeCost(RelNode node) {
        execution.step();
        return super.getCumulativeCost(node);
    }

    @Override
    public @Nullable Double getDistinctRowCount(RelNode node, ImmutableBitSet keys, @Nullable RexNode condition) {
        execution.step();
        return super.getDistinctRowCount(node, keys, condition);
    }

    @Override
    public @Nullable Set<RelColumnOrigin> getColumnOrigins(RelNode node, int column) {
        execution.step();
        return super.getColumnOrigins(node, column);
    }
}
