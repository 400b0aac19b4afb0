package io.diagon.sql.plan;

import io.diagon.sql.run.Expand;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** The node for {@link Expand}. An array has the type of its elements, so the type of the rows stays. */
public final class Expansion extends SingleRel {
    final int column;
    final boolean isOuter;

    public Expansion(RelNode input, int column) {
        this(input, column, false);
    }

    Expansion(RelNode input, int column, boolean isOuter) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.column = column;
        this.isOuter = isOuter;
    }

    /** Moves the conditions on other columns before the expansions of a plan, where a search can test them. */
    static RelNode filterFirst(RelNode plan) {
        List<RelNode> inputs =
                plan.getInputs().stream().map(Expansion::filterFirst).toList();
        if (plan instanceof LogicalFilter filter && isExpanded(sole(inputs))) {
            return filter(sole(inputs), RelOptUtil.conjunctions(filter.getCondition()));
        }
        return inputs.equals(plan.getInputs()) ? plan : plan.copy(plan.getTraitSet(), inputs);
    }

    private static boolean isExpanded(RelNode node) {
        boolean isRowByRow =
                node instanceof LogicalFilter || (node instanceof LogicalProject project && !project.containsOver());
        return isRowByRow ? isExpanded(node.getInput(0)) : node instanceof Expansion;
    }

    private static RelNode filter(RelNode node, List<RexNode> conditions) {
        IntPredicate isUnchanged = column -> switch (node) {
            case Expansion expansion -> column != expansion.column;
            case LogicalProject project -> project.getProjects().get(column) instanceof RexInputRef;
            default -> true;
        };
        boolean isExpanded = isExpanded(node);
        List<RexNode> before = new ArrayList<>();
        List<RexNode> after = new ArrayList<>();
        for (RexNode part : conditions) {
            if (isExpanded
                    && RexUtil.isDeterministic(part)
                    && IntStream.of(RelOptUtil.InputFinder.bits(part).toArray()).allMatch(isUnchanged)) {
                before.add(node instanceof LogicalProject project ? RelOptUtil.pushPastProject(part, project) : part);
            } else {
                after.add(part);
            }
        }
        RelNode rows =
                before.isEmpty() ? node : node.copy(node.getTraitSet(), List.of(filter(node.getInput(0), before)));
        return Relation.filter(rows, RexUtil.composeConjunction(RelTypes.REX, after), Set.of());
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new Expansion(sole(inputs), column, isOuter);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("column", column).item("outer", isOuter);
    }
}
