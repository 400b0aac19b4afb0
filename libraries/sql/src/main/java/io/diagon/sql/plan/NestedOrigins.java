package io.diagon.sql.plan;

import io.diagon.sql.function.ArrayFunctions;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.search.Field;
import io.diagon.sql.search.IndexTable;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableScan;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Tells how the columns of a plan follow from nested objects, through all steps that keep rows as they are.
 *
 * @param rows the plan with more columns at its end, which the expressions need
 * @param columns an expression over these rows for each column of the plan. One from a nested field has a call of
 *     {@link #OBJECT} for each level
 */
public record NestedOrigins(RelNode rows, List<RexNode> columns) {
    /** Stands for each object of its argument. Unless {@link NestedGroups} replaces it, it returns all of them. */
    static final Scalar OBJECT = marker("each object of");

    /** Marks a value that a filter requires not to be null. */
    static final Scalar REQUIRED = marker("required value");

    static final String ADVICE = "first make a row for each object, with [expand] or [FROM t, t.path]";

    private static Scalar marker(String name) {
        return new Scalar(name, 1, 1, List::getFirst, false, true, call -> call.get(0));
    }

    /**
     * Reads a field from one object, and marks the nested fields between them.
     *
     * @param prefix the path of the object, with a dot at its end
     * @param nested the paths of all nested fields
     */
    public static RexNode member(RexNode object, String prefix, String path, Set<String> nested) {
        for (int dot = path.indexOf('.', prefix.length()); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (nested.contains(path.substring(0, dot))) {
                RexNode objects = Expressions.member(object, path.substring(prefix.length(), dot));
                return member(OBJECT.of(List.of(objects)), path.substring(0, dot + 1), path, nested);
            }
        }
        return Expressions.member(object, path.substring(Math.min(path.length(), prefix.length())));
    }

    /** The names of the nested fields among these columns. */
    public static Set<String> paths(List<Relation.Column> columns) {
        return columns.stream()
                .filter(column -> column.label().equals("nested"))
                .map(Relation.Column::name)
                .collect(Collectors.toSet());
    }

    /** A function of arrays reads the values of all objects, so the markers in it do not count. */
    static boolean readsAllObjects(RexCall call) {
        return !isMarker(call) && ArrayFunctions.readsElements(call);
    }

    static boolean isMarker(RexCall call) {
        return OBJECT.equals(Scalar.of(call)) || REQUIRED.equals(Scalar.of(call));
    }

    /** Returns the calls of a marker, the inner ones first. */
    static List<RexCall> find(Scalar marker, RexNode expression) {
        if (!(expression instanceof RexCall call) || readsAllObjects(call)) {
            return List.of();
        }
        List<RexCall> found = new ArrayList<>();
        call.getOperands().forEach(operand -> found.addAll(find(marker, operand)));
        if (marker.equals(Scalar.of(call))) {
            found.add(call);
        }
        return found;
    }

    static boolean isNested(RexNode expression) {
        return !find(OBJECT, expression).isEmpty();
    }

    /** Returns empty if no column comes from a nested object. */
    static Optional<NestedOrigins> of(RelNode node) {
        return switch (node) {
            case LogicalTableScan scan -> ofScan(scan);
            case LogicalProject project -> ofInput(project).flatMap(input -> input.project(project.getProjects()));
            case LogicalFilter _, LogicalSort _, Expansion _ ->
                of(node.getInput(0)).map(input -> input.through(node));
            case SetOp union -> NestedUnion.origins(union);
            case LogicalJoin join -> ofJoin(join);
            default -> Optional.empty();
        };
    }

    /** Returns empty if neither the input nor the expressions read a nested object. */
    static Optional<NestedOrigins> ofInput(LogicalProject project) {
        return of(project.getInput())
                .or(() -> Optional.of(project.getInput())
                        .filter(_ -> project.getProjects().stream().anyMatch(NestedOrigins::isNested))
                        .map(NestedOrigins::plain));
    }

    static NestedOrigins plain(RelNode node) {
        return new NestedOrigins(node, new ArrayList<>(RelTypes.REX.identityProjects(node.getRowType())));
    }

    private static Optional<NestedOrigins> ofScan(LogicalTableScan scan) {
        List<Field> fields = ((IndexTable) scan.getTable()).fields();
        int[] paths = IntStream.range(0, fields.size())
                .filter(i -> fields.get(i).label().equals("nested"))
                .toArray();
        if (paths.length == 0) {
            return Optional.empty();
        }
        NestedOrigins all = plain(scan);
        for (int path : paths) { // the outer ones come first
            String prefix = fields.get(path).path() + ".";
            RexNode object = OBJECT.of(List.of(all.columns.get(path)));
            for (int i = 0; i < fields.size(); i++) {
                Field field = fields.get(i);
                if (field.origin() == Field.Origin.SOURCE && field.path().startsWith(prefix)) {
                    all.columns.set(
                            i,
                            Expressions.convert(
                                    Expressions.member(object, field.path().substring(prefix.length())), field.type()));
                }
            }
        }
        return Optional.of(all);
    }

    private NestedOrigins through(RelNode step) {
        List<RexNode> after = new ArrayList<>(columns);
        if (step instanceof Expansion expansion) {
            after.set(expansion.column, RexInputRef.of(expansion.column, step.getRowType()));
        } else if (step instanceof LogicalFilter filter) {
            for (RexNode part : RelOptUtil.conjunctions(filter.getCondition())) {
                if (part.isA(SqlKind.IS_NOT_NULL)
                        && ((RexCall) part).getOperands().getFirst() instanceof RexInputRef column
                        && isNested(columns.get(column.getIndex()))) {
                    after.set(column.getIndex(), REQUIRED.of(List.of(columns.get(column.getIndex()))));
                }
            }
        }
        return new NestedOrigins(step.copy(step.getTraitSet(), List.of(rows)), after);
    }

    /** Returns an expression over the columns of the plan as one over the rows. */
    RexNode substitute(RexNode expression) {
        RexShuttle substitution = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return columns.get(column.getIndex());
            }

            @Override
            public RexNode visitCall(RexCall call) {
                return readsAllObjects(call) ? call : super.visitCall(call);
            }
        };
        return expression.accept(substitution);
    }

    private Optional<NestedOrigins> project(List<RexNode> expressions) {
        List<RexNode> values = new ArrayList<>(expressions);
        Map<RexNode, RexNode> appended = new HashMap<>();
        RexShuttle overValues = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return appended.computeIfAbsent(column, _ -> {
                    values.add(column);
                    return new RexInputRef(values.size() - 1, column.getType());
                });
            }
        };
        List<RexNode> after = new ArrayList<>();
        for (RexNode expression : expressions) {
            RexNode origin = substitute(expression);
            boolean isNested = !RexOver.containsOver(expression) && isNested(origin);
            after.add(isNested ? origin.accept(overValues) : new RexInputRef(after.size(), expression.getType()));
        }
        return appended.isEmpty()
                ? Optional.empty()
                : Optional.of(new NestedOrigins(Relation.project(rows, values, Set.of()), after));
    }

    private static Optional<NestedOrigins> ofJoin(LogicalJoin join) {
        Optional<NestedOrigins> first = of(join.getLeft());
        Optional<NestedOrigins> second = of(join.getRight());
        if (first.isEmpty() && second.isEmpty()) {
            return Optional.empty();
        }
        NestedOrigins left = first.orElseGet(() -> plain(join.getLeft()));
        NestedOrigins right = second.orElseGet(() -> plain(join.getRight()));
        int width = left.columns.size();
        int added = left.rows.getRowType().getFieldCount() - width;
        RelNode pairs = join.copy(
                join.getTraitSet(),
                RexUtil.shift(join.getCondition(), width, added),
                left.rows,
                right.rows,
                join.getJoinType(),
                false);
        List<RexNode> columns = new ArrayList<>(RelTypes.REX.identityProjects(pairs.getRowType()));
        List<RexNode> original = new ArrayList<>();
        for (int i = 0; i < join.getRowType().getFieldCount(); i++) {
            int position = i < width ? i : i + added;
            original.add(columns.get(position));
            columns.set(
                    position,
                    i < width ? left.columns.get(i) : RexUtil.shift(right.columns.get(i - width), width + added));
        }
        return new NestedOrigins(
                        pairs, RexUtil.fixUp(RelTypes.REX, columns, RelOptUtil.getFieldTypeList(pairs.getRowType())))
                .project(original);
    }
}
