package io.diagon.sql.plan;

import io.diagon.sql.run.Expand;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;

/** The node for {@link Expand}. An array has the type of its elements, so the type of the rows stays. */
public final class Expansion extends SingleRel {
    final int column;

    public Expansion(RelNode input, int column) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.column = column;
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new Expansion(sole(inputs), column);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("column", column);
    }
}
