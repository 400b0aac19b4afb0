package io.diagon.sql.plan;

import io.diagon.sql.function.Scalar;
import io.diagon.sql.run.Filter;
import io.diagon.sql.run.Operator;
import io.diagon.sql.run.Project;
import io.diagon.sql.run.RunningWindow;
import io.diagon.sql.run.Sort;
import io.diagon.sql.search.FirstRowsSearch;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexUtil;

/**
 * Recognizes filters with an upper bound of {@code row_number()} over a table, as {@code dedup} has. The window then
 * gets only the first rows of each partition, which keep their numbers.
 */
record FirstRowsPlanner(OperatorPlanner planner, LogicalFilter top) {
    /** They depend on the query that reads a row. */
    private static final Set<String> OF_THE_QUERY = Set.of("_score", "_sort");

    Optional<Operator> plan(int maxRows) {
        List<RexNode> conditions = new ArrayList<>();
        for (RelNode node = top; ; node = node.getInput(0)) {
            if (node instanceof LogicalFilter filter) {
                conditions.addAll(RelOptUtil.conjunctions(filter.getCondition()));
            } else if (node instanceof LogicalProject project) {
                if (project.containsOver()) {
                    return planner.pending(project.getInput())
                            .flatMap(rows -> plan(project, rows, conditions, maxRows));
                }
                conditions.removeIf(condition -> RelOptUtil.InputFinder.bits(condition).stream()
                        .anyMatch(column -> !(project.getProjects().get(column) instanceof RexInputRef)));
                conditions.replaceAll(condition -> RelOptUtil.pushPastProject(condition, project));
            } else {
                return Optional.empty();
            }
        }
    }

    private Optional<Operator> plan(LogicalProject project, Pending rows, List<RexNode> conditions, int maxRows) {
        List<RexNode> columns = rows.substitute(project.getProjects()).orElse(List.of());
        List<RexNode> windows = columns.stream().filter(RexOver::containsOver).toList();
        if (windows.size() != 1
                || !(windows.getFirst() instanceof RexOver number)
                || !number.getOperator().getName().equals("ROW_NUMBER")
                || RelOptUtil.InputFinder.bits(columns, null).stream()
                        .anyMatch(i -> OF_THE_QUERY.contains(
                                rows.search().table().fields().get(i).name()))) {
            return Optional.empty();
        }
        return rows.with(columns).substitute(conditions).orElse(List.of()).stream()
                .flatMap(condition -> search(rows, number, condition).stream())
                .findFirst()
                .map(search -> new FirstRows(
                        over(
                                top,
                                search.hasOneRowOfEachGroup() ? withNumberOne(project) : project,
                                needed -> firstRows(needed, search)),
                        watch -> over(top, project, needed -> watch.apply(needed.toOperator())),
                        RunningWindow.supports(number) ? maxRows : Integer.MAX_VALUE));
    }

    /** Beside the bound, the condition may keep whole partitions, as {@code keepempty} does. */
    private static Optional<FirstRowsSearch> search(Pending rows, RexOver number, RexNode condition) {
        Map<Boolean, List<RexNode>> alternatives =
                RelOptUtil.disjunctions(condition).stream().collect(Collectors.partitioningBy(RexOver::containsOver));
        long bound = alternatives.getOrDefault(true, List.of()).stream()
                .mapToLong(FirstRowsPlanner::bound)
                .max()
                .orElse(0);
        RexNode exemption = RexUtil.composeDisjunction(RelTypes.REX, alternatives.getOrDefault(false, List.of()));
        List<RexNode> keys = number.getWindow().partitionKeys;
        List<RexNode> fields =
                keys.stream().filter(RexInputRef.class::isInstance).toList();
        if (bound < 1
                || bound > FirstRowsSearch.MAX_ROWS
                || !RelOptUtil.InputFinder.bits(fields, null).contains(RelOptUtil.InputFinder.bits(exemption))) {
            return Optional.empty();
        }
        List<RexFieldCollation> order = Stream.concat(number.getWindow().orderKeys.stream(), rows.order().stream())
                .toList();
        return FirstRowsSearch.plan(rows.search(), rows.conditions(), keys, order, (int) bound, exemption);
    }

    /** No higher row number fulfills the condition. */
    private static long bound(RexNode condition) {
        Scalar function = Scalar.of(condition);
        if (function == null
                || !Set.of("=", "<", "<=", "in", "between").contains(function.name())
                || !(((RexCall) condition).getOperands().getFirst() instanceof RexOver)) {
            return Long.MAX_VALUE;
        }
        long highest = ((RexCall) condition)
                .getOperands().stream()
                        .skip(1)
                        .mapToLong(operand -> RelTypes.constant(operand) instanceof Long value ? value : Long.MAX_VALUE)
                        .reduce(0, Math::max);
        return function.name().equals("<") ? highest - 1 : highest;
    }

    private static LogicalProject withNumberOne(LogicalProject project) {
        List<RexNode> columns = project.getProjects().stream()
                .map(column -> column instanceof RexOver ? Expressions.literal(1L) : column)
                .toList();
        return (LogicalProject) Relation.project(project.getInput(), columns, Set.of());
    }

    /** Returns the operators from the node down to the window, which is replaced. */
    private Operator over(RelNode node, LogicalProject window, Function<Pending, Operator> source) {
        return switch (node) {
            case LogicalFilter filter -> new Filter(over(filter.getInput(), window, source), filter.getCondition());
            case LogicalProject project
            when !project.containsOver() ->
                new Project(over(project.getInput(), window, source), project.getProjects());
            default ->
                planner.windows(
                        window, needed -> source.apply(planner.pending(needed).orElseThrow()));
        };
    }

    /** The first rows may come from several searches, so the coordinator sorts them. */
    private static Operator firstRows(Pending rows, FirstRowsSearch search) {
        List<RexNode> columns = new ArrayList<>(rows.columns());
        List<RelFieldCollation> keys = new ArrayList<>();
        for (RexFieldCollation key : rows.order()) {
            keys.add(new RelFieldCollation(columns.size(), key.getDirection(), key.getNullDirection()));
            columns.add(key.left);
        }
        Operator first = rows.with(columns).toOperator(search::narrow);
        return keys.isEmpty()
                ? first
                : new Project(
                        new Sort(first, keys, Integer.MAX_VALUE),
                        IntStream.range(0, rows.columns().size())
                                .<RexNode>mapToObj(
                                        i -> new RexInputRef(i, columns.get(i).getType()))
                                .toList());
    }
}
