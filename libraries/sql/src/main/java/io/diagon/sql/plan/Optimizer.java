package io.diagon.sql.plan;

import io.diagon.sql.run.Execution;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.hep.HepMatchOrder;
import org.apache.calcite.plan.hep.HepPlanner;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.RelFactories;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.apache.calcite.rel.rules.CoreRules;
import org.apache.calcite.rel.rules.JoinCommuteRule;
import org.apache.calcite.rel.rules.JoinToMultiJoinRule;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexWindowBounds;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql2rel.RelDecorrelator;
import org.apache.calcite.tools.RelBuilder;

/**
 * Applies fixed rules of Calcite: they turn subqueries into joins, push filters down and order joins. A plan over one
 * table skips them.
 */
final class Optimizer {
    /** Only inner joins change their order. */
    private static final RelOptRule TO_MULTI_JOIN = JoinToMultiJoinRule.Config.DEFAULT
            .withOperandSupplier(join -> join.operand(LogicalJoin.class)
                    .predicate(each -> each.getJoinType() == JoinRelType.INNER)
                    .inputs(
                            left -> left.operand(RelNode.class).anyInputs(),
                            right -> right.operand(RelNode.class).anyInputs()))
            .toRule();

    /** A filter stays above an aggregate, because a row with several values is in several groups. */
    private static final List<RelOptRule> FILTERS_DOWN = List.of(
            CoreRules.FILTER_PROJECT_TRANSPOSE,
            CoreRules.FILTER_MERGE,
            CoreRules.FILTER_INTO_JOIN,
            CoreRules.JOIN_CONDITION_PUSH,
            CoreRules.FILTER_SET_OP_TRANSPOSE,
            CoreRules.PROJECT_MERGE);

    private static final int MAX_MATCHES = 5000;
    private static final int MAX_UNSWAPPED_ROWS = 50_000;

    private final Execution execution;

    private Optimizer(Execution execution) {
        this.execution = execution;
    }

    static RelNode optimize(RelNode plan, Planning planning) {
        return new Optimizer(planning.execution()).optimize(plan, planning.hasSubqueries(), planning.joinEstimates);
    }

    private RelNode optimize(RelNode plan, boolean hasSubqueries, JoinEstimates estimates) {
        RelBuilder builder = RelFactories.LOGICAL_BUILDER.create(plan.getCluster(), null);
        RelNode node = plan;
        if (hasSubqueries) {
            node = apply(
                    node, List.of(CoreRules.FILTER_SUB_QUERY_TO_CORRELATE, CoreRules.PROJECT_SUB_QUERY_TO_CORRELATE));
            node = RelDecorrelator.decorrelateQuery(node, builder);
        }
        // A table has hundreds of columns, and each rule copies them.
        node = new Trimmer(builder).trim(apply(node, FILTERS_DOWN));
        // (a.x = 1 AND b.y = 2) OR (a.x = 3 AND b.y = 4) gives a filter for each table.
        node = apply(apply(node, List.of(CoreRules.EXPAND_JOIN_DISJUNCTION_LOCAL)), FILTERS_DOWN);
        estimates.addKeys(node);
        plan.getCluster().invalidateMetadataQuery();
        node = apply(apply(apply(node, List.of(TO_MULTI_JOIN)), List.of(CoreRules.MULTI_JOIN_OPTIMIZE)), FILTERS_DOWN);
        return new Trimmer(builder).trim(node);
    }

    /**
     * A join keeps its right input in memory. Returns the join with exchanged inputs if that input is large and the
     * other one much smaller. A small join stays, so its rows have the order of the left input.
     */
    static Optional<RelNode> swapped(LogicalJoin join) {
        RelMetadataQuery estimates = join.getCluster().getMetadataQuery();
        double rows = estimates.getRowCount(join.getRight());
        if (!join.getJoinType().projectsRight()
                || rows <= MAX_UNSWAPPED_ROWS
                || rows <= 2 * estimates.getRowCount(join.getLeft())) {
            return Optional.empty();
        }
        RelBuilder builder = RelFactories.LOGICAL_BUILDER.create(join.getCluster(), null);
        return Optional.of(
                Relation.isSorted(join.getLeft(), true) ? swappedInOrder(join, builder) : swap(join, builder));
    }

    private static RelNode swap(Join join, RelBuilder builder) {
        return Objects.requireNonNull(JoinCommuteRule.swap(join, true, builder));
    }

    /** Numbers the left rows, and sorts the result by these numbers. */
    private static RelNode swappedInOrder(Join join, RelBuilder builder) {
        int width = join.getLeft().getRowType().getFieldCount();
        RelNode numbered = builder.push(join.getLeft())
                .projectPlus(builder.aggregateCall(SqlStdOperatorTable.ROW_NUMBER)
                        .over()
                        .rowsTo(RexWindowBounds.CURRENT_ROW)
                        .toRex())
                .build();
        Join wider = LogicalJoin.create(
                numbered,
                join.getRight(),
                List.of(),
                RexUtil.shift(join.getCondition(), width, 1),
                Set.of(),
                join.getJoinType());
        return builder.push(swap(wider, builder))
                .sort(width)
                .projectExcept(builder.field(width))
                .build();
    }

    private RelNode apply(RelNode node, List<RelOptRule> rules) {
        HepProgram program = HepProgram.builder()
                .addMatchOrder(HepMatchOrder.BOTTOM_UP)
                .addMatchLimit(MAX_MATCHES)
                .addRuleCollection(rules)
                .build();
        HepPlanner planner = new HepPlanner(program) {
            @Override
            public void checkCancel() {
                execution.step();
            }
        };
        planner.setRoot(node);
        return planner.findBestExp();
    }
}
