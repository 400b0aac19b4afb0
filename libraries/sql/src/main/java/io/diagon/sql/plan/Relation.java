package io.diagon.sql.plan;

import com.google.common.collect.ImmutableSet;
import io.diagon.sql.value.RelTypes;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** A plan of Calcite, with the names that a query may use for its columns. */
public record Relation(RelNode node, List<Column> columns) {

    /**
     * @param table its aliases, one in a line; empty: none
     * @param title what a response calls the column if it has an alias; else its name
     * @param label the name of its type in a response
     */
    public record Column(String table, String name, String title, String label, boolean isInStar) {
        /** Returns this column with another name and title. */
        public Column renamed(String newName, boolean inStar) {
            return new Column(table, newName, newName, label, inStar);
        }

        /** Returns this column for a query that must name its table, also before a star. */
        Column qualified() {
            return new Column(table, "", title, label, isInStar);
        }

        boolean hasQualifiedName(String text) {
            return text.endsWith(title) && table.lines().anyMatch(alias -> text.equals(alias + "." + title));
        }
    }

    Relation named(String table) {
        return new Relation(
                node,
                columns.stream()
                        .map(column -> new Column(table, column.name, column.name, column.label, column.isInStar))
                        .toList());
    }

    RexInputRef reference(int column) {
        return RexInputRef.of(column, node.getRowType());
    }

    List<RexNode> references(int count) {
        return IntStream.range(0, count).<RexNode>mapToObj(this::reference).toList();
    }

    /** Calcite chooses the column names. */
    public static RelNode project(RelNode input, List<RexNode> expressions, Set<CorrelationId> correlations) {
        return LogicalProject.create(input, List.of(), expressions, (List<String>) null, correlations);
    }

    /** Conditions with subqueries come last, so that the others can move into joins and searches. */
    public static RelNode filter(RelNode input, RexNode condition, Set<CorrelationId> correlations) {
        // A join needs its keys outside of an OR.
        List<RexNode> parts = RelOptUtil.conjunctions(RexUtil.pullFactors(RelTypes.REX, condition));
        RelNode filtered = input;
        for (boolean hasSubquery : List.of(false, true)) {
            List<RexNode> some = parts.stream()
                    .filter(part -> RexUtil.SubQueryFinder.find(part) != null == hasSubquery)
                    .toList();
            if (!some.isEmpty()) {
                filtered = LogicalFilter.create(
                        filtered,
                        RexUtil.flatten(RelTypes.REX, RexUtil.composeConjunction(RelTypes.REX, some)),
                        hasSubquery ? ImmutableSet.copyOf(correlations) : ImmutableSet.of());
            }
        }
        return filtered;
    }

    /** A key for {@link #sort}. Columns count from 0. */
    public static RelFieldCollation sortKey(int column, boolean isDescending, boolean hasNullsFirst) {
        return new RelFieldCollation(
                column,
                isDescending ? RelFieldCollation.Direction.DESCENDING : RelFieldCollation.Direction.ASCENDING,
                hasNullsFirst ? RelFieldCollation.NullDirection.FIRST : RelFieldCollation.NullDirection.LAST);
    }

    /** @param limit -1: none */
    public static RelNode sort(RelNode input, List<RelFieldCollation> keys, int offset, int limit) {
        IntFunction<RexNode> number = value -> RelTypes.REX.makeExactLiteral(BigDecimal.valueOf(value));
        return LogicalSort.create(
                input,
                RelCollations.of(keys),
                offset == 0 ? null : number.apply(offset),
                limit < 0 ? null : number.apply(limit));
    }

    /**
     * Whether the order of the rows comes from a sort.
     *
     * @param orPartly whether the order of a window counts too, and that of a later input of a union
     */
    public static boolean isSorted(RelNode node, boolean orPartly) {
        return switch (node) {
            case Sort sort when !sort.getCollation().getKeys().isEmpty() -> true;
            case Project project when orPartly && project.containsOver() -> true;
            case Aggregate _ -> false;
            case Join join -> isSorted(join.getLeft(), orPartly);
            default ->
                node.getInputs().stream()
                        .limit(orPartly ? Long.MAX_VALUE : 1)
                        .anyMatch(input -> isSorted(input, orPartly));
        };
    }
}
