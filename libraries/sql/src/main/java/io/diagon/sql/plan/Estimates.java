package io.diagon.sql.plan;

import java.util.HashMap;
import java.util.Map;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.metadata.RelMetadataQuery;

/** Calcite's estimates, with {@link JoinEstimates} for the rows of joins. */
final class Estimates extends RelMetadataQuery {

    private final JoinEstimates joins;
    private final Map<Join, Double> rowsOfJoins = new HashMap<>();

    Estimates(JoinEstimates joins) {
        this.joins = joins;
    }

    @Override
    public Double getRowCount(RelNode node) {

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
}
