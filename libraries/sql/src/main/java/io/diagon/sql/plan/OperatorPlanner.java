package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.run.Constants;
import io.diagon.sql.run.Expand;
import io.diagon.sql.run.Filter;
import io.diagon.sql.run.HashAggregate;
import io.diagon.sql.run.HashJoin;
import io.diagon.sql.run.HeapFallback;
import io.diagon.sql.run.Limit;
import io.diagon.sql.run.Operator;
import io.diagon.sql.run.Project;
import io.diagon.sql.run.RunningWindow;
import io.diagon.sql.run.SetOperation;
import io.diagon.sql.run.Sort;
import io.diagon.sql.run.Window;
import io.diagon.sql.search.GroupPlanner;
import io.diagon.sql.search.IndexTable;
import io.diagon.sql.search.Pushdown;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableScan;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Turns a plan of Calcite into operators, from the tables upwards. The search of a table takes filters, columns, a
 * sort, a limit and groups while it can.
 */
public record OperatorPlanner(Pushdown pushdown) {
    /** @param maxRows the caller reads no more */
    public Operator plan(Planning planning, Relation query, int maxRows) {
        RelNode node = planning.hasSeveralTables() ? Optimizer.optimize(query.node(), planning) : query.node();
        return operator(Expansion.filterFirst(node), maxRows);
    }

    private Operator operator(RelNode node) {
        return operator(node, Integer.MAX_VALUE);
    }

    private Operator operator(RelNode node, int maxRows) {
        Optional<Pending> pending = pending(node);
        if (pending.isPresent()) {
            Pending rows = pending.get();
            return (pushdown == Pushdown.NONE ? rows : rows.limitedTo(maxRows)).toOperator();
        }
        return switch (node) {
            case LogicalFilter filter ->
                new FirstRowsPlanner(this, filter)
                        .plan(maxRows)
                        .orElseGet(() -> new Filter(operator(filter.getInput()), filter.getCondition()));
            case LogicalProject project when project.containsOver() -> windows(project, this::operator);
            case LogicalProject project -> new Project(operator(project.getInput(), maxRows), project.getProjects());
            case LogicalSort sort -> sort(sort, maxRows);
            case LogicalAggregate aggregate ->
                NestedGroups.rewrite(aggregate)
                        .map(this::operator)
                        .orElseGet(() -> aggregate(aggregate).limitedTo(List.of(), maxRows));
            case LogicalJoin join ->
                Optimizer.swapped(join)
                        .map(swapped -> operator(swapped, maxRows))
                        .orElseGet(() -> join(join));
            case Expansion expansion -> new Expand(operator(expansion.getInput()), expansion.column, expansion.isOuter);
            case SetOp set ->
                new SetOperation(
                        set.kind,
                        set.all,
                        set.getInputs().stream().map(this::operator).toList());
            case LogicalValues values ->
                new Constants(values.getTuples().stream()
                        .map(tuple -> tuple.stream().map(RelTypes::valueOf).toArray())
                        .toList());
            default -> throw SearchException.invalid("this kind of subquery is not supported: write it as a join");
        };
    }

    /** Returns empty unless the node is a search with expressions over its hits. */
    Optional<Pending> pending(RelNode node) {
        return switch (node) {
            case LogicalTableScan scan ->
                Optional.of(new Pending(
                        ((IndexTable) scan.getTable()).search(pushdown),
                        List.of(),
                        RelTypes.REX.identityProjects(scan.getRowType()),
                        List.of()));
            case LogicalFilter filter ->
                pending(filter.getInput())
                        .flatMap(input -> input.substitute(List.of(filter.getCondition()))
                                .map(condition -> input.where(condition.getFirst())));
            case LogicalProject project
            when !project.containsOver() ->
                pending(project.getInput())
                        .flatMap(
                                input -> input.substitute(project.getProjects()).map(input::with));
            case LogicalSort sort when sort.offset == null && sort.fetch == null -> sorted(sort);
            default -> Optional.empty();
        };
    }

    private Optional<Pending> sorted(LogicalSort sort) {
        List<RelFieldCollation> keys = sort.getCollation().getFieldCollations();
        return pending(sort.getInput()).filter(_ -> pushdown != Pushdown.NONE).flatMap(input -> input.sortedBy(keys));
    }

    private Operator sort(LogicalSort sort, int maxRows) {
        int offset = sort.offset == null ? 0 : RexLiteral.intValue(sort.offset);
        int end = (int) Math.min(
                Integer.MAX_VALUE,
                (long) offset + Math.min(maxRows, sort.fetch == null ? maxRows : RexLiteral.intValue(sort.fetch)));
        List<RelFieldCollation> keys = sort.getCollation().getFieldCollations();
        Operator rows = sorted(sort)
                .map(input -> input.limitedTo(end).toOperator())
                .orElseGet(() -> keys.isEmpty()
                        ? operator(sort.getInput(), end)
                        : new Sort(operator(sort.getInput()).limitedTo(keys, end), keys, end));
        return new Limit(rows, offset, end);
    }

    /** Each window function appends a column. */
    Operator windows(LogicalProject written, Function<RelNode, Operator> source) {
        Optional<LogicalProject> overObjects = NestedWindows.rewrite(written);
        LogicalProject project = overObjects.orElse(written);
        List<Integer> used =
                RelOptUtil.InputFinder.bits(project.getProjects(), null).asList();
        RelDataType input = project.getInput().getRowType();
        List<RexOver> windows = new ArrayList<>();
        List<RexNode> columns = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return new RexInputRef(used.indexOf(column.getIndex()), column.getType());
            }

            @Override
            public RexNode visitOver(RexOver call) {
                windows.add((RexOver) super.visitOver(call));
                return new RexInputRef(used.size() + windows.size() - 1, call.getType());
            }
        }.apply(project.getProjects());
        RelNode needed = Relation.project(
                project.getInput(),
                used.stream().<RexNode>map(i -> RexInputRef.of(i, input)).toList(),
                Set.of());
        Operator rows = source.apply(overObjects.isPresent() ? Trimmer.trimAll(needed) : needed);
        for (RexOver window : windows) {
            rows = RunningWindow.supports(window) ? new RunningWindow(rows, window) : new Window(rows, window);
        }
        return new Project(rows, columns);
    }

    private Operator aggregate(LogicalAggregate aggregate) {
        List<Integer> keys = aggregate.getGroupSet().asList();
        List<AggregateCall> calls = aggregate.getAggCallList();
        Supplier<Operator> spilling = () -> new HashAggregate(operator(aggregate.getInput()), keys, calls);
        return pending(aggregate.getInput())
                .filter(_ -> pushdown != Pushdown.NONE)
                .flatMap(input ->
                        new GroupPlanner(input.search(), input.columns()).plan(input.conditions(), keys, calls))
                .<Operator>map(search -> new HeapFallback(search, spilling))
                .orElseGet(spilling);
    }

    private Operator join(LogicalJoin join) {
        int leftWidth = join.getLeft().getRowType().getFieldCount();
        Predicate<RexNode> isOfLeft = side -> RelOptUtil.InputFinder.bits(side).length() <= leftWidth;
        Predicate<RexNode> isOfRight = side -> RelOptUtil.InputFinder.bits(side).nextSetBit(0) >= leftWidth;
        List<HashJoin.Key> keys = new ArrayList<>();
        List<RexNode> rest = new ArrayList<>();
        for (RexNode part : RelOptUtil.conjunctions(join.getCondition())) {
            List<RexNode> sides = part.isA(Set.of(SqlKind.EQUALS, SqlKind.IS_NOT_DISTINCT_FROM))
                    ? ((RexCall) part).getOperands()
                    : List.of();
            Optional<RexNode> left = sides.stream().filter(isOfLeft).findFirst();
            Optional<RexNode> right = sides.stream().filter(isOfRight).findFirst();
            if (left.isPresent() && right.isPresent()) {
                keys.add(new HashJoin.Key(
                        left.get(), RexUtil.shift(right.get(), -leftWidth), !part.isA(SqlKind.EQUALS)));
            } else {
                rest.add(part);
            }
        }
        return new HashJoin(
                operator(join.getLeft()),
                operator(join.getRight()),
                leftWidth,
                join.getRight().getRowType().getFieldCount(),
                join.getJoinType(),
                keys,
                RexUtil.composeConjunction(RelTypes.REX, rest),
                Relation.isSorted(join.getLeft(), true));
    }
}
