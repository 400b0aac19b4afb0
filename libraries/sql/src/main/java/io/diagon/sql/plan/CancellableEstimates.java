package io.diagon.sql.plan;

import io.diagon.sql.run.Execution;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.metadata.RelColumnOrigin;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Calcite's estimates and {@link JoinEstimates}, with a check for cancellation. One rule orders all joins in a single
 * call, and asks for these estimates in its loops.
 */
final class CancellableEstimates extends RelMetadataQuery {
    private final Execution execution;
    private final JoinEstimates joins;
    private final Map<Join, Double> rowsOfJoins = new HashMap<>();

    CancellableEstimates(Execution execution, JoinEstimates joins) {
        this.joins = joins;
        this.execution = execution;
    }

    @Override
    public Double getRowCount(RelNode node) {
        execution.step();
        if (!(node.stripped() instanceof Join join) || !join.getJoinType().projectsRight()) {
            return super.getRowCount(node);
        }
        Double rows = rowsOfJoins.get(join);
        if (rows == null) {
            rows = joins.rows(join, this);
            rowsOfJoins.put(join, rows);
        }
        return rows;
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
