package io.diagon.sql.plan;

import io.diagon.sql.run.Filter;
import io.diagon.sql.run.Operator;
import io.diagon.sql.run.Project;
import io.diagon.sql.search.Scan;
import io.diagon.sql.search.Search;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;

/**
 * A search that can still take more of the plan, and the work that the coordinator does on its hits. All expressions
 * are over the columns of the table.
 *
 * @param conditions that the engine cannot test
 * @param order the sort of the search
 */
record Pending(Search search, List<RexNode> conditions, List<RexNode> columns, List<RexFieldCollation> order) {
    /** Substitution can double the size of an expression at each level. */
    private static final int MAX_NODES = 20_000;

    /** Returns expressions over these columns as ones over the table; empty if that would repeat too much work. */
    Optional<List<RexNode>> substitute(List<RexNode> expressions) {
        int largest = columns.stream().mapToInt(RexNode::nodeCount).max().orElse(1);
        if ((largest > 1 && (long) largest * RexUtil.nodeCount(expressions) > MAX_NODES)
                || !columns.stream().allMatch(RexUtil::isDeterministic)) {
            return Optional.empty();
        }
        return Optional.of(
                new RexShuttle() {
                    @Override
                    public RexNode visitInputRef(RexInputRef column) {
                        return columns.get(column.getIndex());
                    }
                }.apply(expressions));
    }

    Pending where(RexNode condition) {
        Search narrowed = search;
        List<RexNode> rest = new ArrayList<>(conditions);
        for (RexNode part : RelOptUtil.conjunctions(condition)) {
            Optional<Search> with = narrowed.where(part);
            narrowed = with.orElse(narrowed);
            if (with.isEmpty()) {
                rest.add(part);
            }
        }
        return new Pending(narrowed, rest, columns, order);
    }

    Pending with(List<RexNode> otherColumns) {
        return new Pending(search, conditions, otherColumns, order);
    }

    /** Returns empty if the engine cannot sort by these columns. */
    Optional<Pending> sortedBy(List<RelFieldCollation> keys) {
        List<RexNode> values =
                keys.stream().map(key -> columns.get(key.getFieldIndex())).toList();
        Stream<RexFieldCollation> first = keys.stream()
                .map(key -> Windows.key(
                        columns.get(key.getFieldIndex()),
                        key.direction.isDescending(),
                        key.nullDirection == RelFieldCollation.NullDirection.FIRST));
        return search.sortedBy(values, keys)
                .map(sorted -> new Pending(
                        sorted,
                        conditions,
                        columns,
                        Stream.concat(first, order.stream()).toList()));
    }

    /** Limits the search, unless conditions still filter its rows afterwards. */
    Pending limitedTo(int rows) {
        return conditions.isEmpty() ? new Pending(search.limitedTo(rows), conditions, columns, order) : this;
    }

    /** The scan reads only the fields that are still needed. */
    Operator toOperator() {
        return toOperator(scan -> scan);
    }

    Operator toOperator(Function<Scan, Operator> source) {
        List<Integer> used = RelOptUtil.InputFinder.bits(columns, RexUtil.composeConjunction(RelTypes.REX, conditions))
                .asList();
        RexShuttle overScan = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return new RexInputRef(used.indexOf(column.getIndex()), column.getType());
            }
        };
        Operator rows = source.apply(
                new Scan(search, used.stream().map(search.table().fields()::get).toList()));
        if (!conditions.isEmpty()) {
            rows = new Filter(rows, RexUtil.composeConjunction(RelTypes.REX, overScan.apply(conditions)));
        }
        return new Project(rows, overScan.apply(columns));
    }
}
