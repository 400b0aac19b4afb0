package io.diagon.sql.plan;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.metadata.RelColumnOrigin;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.apache.calcite.util.mapping.IntPair;

/**
 * Estimates the rows of joins without statistics. It assumes foreign keys: columns that a query equates have as many
 * distinct values as the smallest of their tables has rows. Calcite assumes that 15 % of all pairs match, and would
 * rather keep the largest table in a hash table than the result of any join.
 */
final class JoinEstimates {
    /** Equated columns share one set. */
    private final Map<RelColumnOrigin, Set<RelColumnOrigin>> equated = new HashMap<>();

    /** Records the keys of all joins of a plan. */
    void addKeys(RelNode node) {
        node.getInputs().forEach(this::addKeys);
        if (node instanceof Join join) {
            for (IntPair key : join.analyzeCondition().pairs()) {
                Set<RelColumnOrigin> all = columns(join, key, join.getCluster().getMetadataQuery());
                all.forEach(column -> equated.put(column, all));
            }
        }
    }

    private Set<RelColumnOrigin> columns(Join join, IntPair key, RelMetadataQuery estimates) {
        return Stream.of(
                        estimates.getColumnOrigin(join.getLeft(), key.source),
                        estimates.getColumnOrigin(join.getRight(), key.target))
                .filter(Objects::nonNull)
                .flatMap(column -> equated.getOrDefault(column, Set.of(column)).stream())
                .collect(Collectors.toSet());
    }

    /** Of several keys, only the most selective one counts, because they mostly depend on each other. */
    double rows(Join join, RelMetadataQuery estimates) {
        double left = estimates.getRowCount(join.getLeft());
        double right = estimates.getRowCount(join.getRight());
        double values = 1;
        for (IntPair key : join.analyzeCondition().pairs()) {
            values = Math.max(
                    values,
                    columns(join, key, estimates).stream()
                            .mapToDouble(column -> column.getOriginTable().getRowCount())
                            .min()
                            .orElse(Math.min(left, right)));
        }
        JoinRelType type = join.getJoinType();
        double unmatched = Math.max(type.generatesNullsOnRight() ? left : 1, type.generatesNullsOnLeft() ? right : 1);
        return Math.clamp(left * right / values, unmatched, Double.MAX_VALUE);
    }
}
