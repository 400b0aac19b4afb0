package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexWindow;

/** Lets the aggregates of windows take a value from each nested object of a row, as {@link NestedGroups} does. */
final class NestedWindows extends RexShuttle {
    /** A row has one result, so all its objects must be in one partition. */
    private static final Scalar COMMON_KEY =
            new Scalar("key of all objects", 1, 1, List::getFirst, false, true, call -> {
                List<?> keys = ((List<?>) call.get(0)).stream().distinct().toList();
                if (keys.size() > 1) {
                    throw SearchException.invalid("the nested objects of a row are in several partitions of a window: "
                            + NestedOrigins.ADVICE);
                }
                return keys.isEmpty() ? null : keys.getFirst();
            });

    private final NestedOrigins origins;

    private NestedWindows(NestedOrigins origins) {
        this.origins = origins;
    }

    /** Returns empty if no aggregate of a window reads a nested field. */
    static Optional<LogicalProject> rewrite(LogicalProject project) {
        return NestedOrigins.ofInput(project)
                .flatMap(origins -> Optional.of(new NestedWindows(origins).apply(project.getProjects()))
                        .filter(columns -> !columns.equals(project.getProjects()))
                        .map(columns -> (LogicalProject) Relation.project(origins.rows(), columns, Set.of())));
    }

    @Override
    public RexNode visitOver(RexOver call) {
        String name = call.getOperator().getName();
        if (Aggregate.find(name).isEmpty()) {
            return call;
        }
        RexWindow window = call.getWindow();
        List<RexNode> arguments = new ArrayList<>(call.getOperands());
        RexNode value = arguments.isEmpty() ? Expressions.literal(1L) : origins.substitute(arguments.getFirst());
        boolean readsObjects = NestedOrigins.isNested(value) && !NestedGroups.OF_ROWS.contains(name);
        boolean isCount = readsObjects && name.equals("COUNT") && !call.isDistinct();
        if (readsObjects) {
            arguments.set(0, NestedGroups.valuesOfObjects(value, isCount));
        }
        List<RexNode> keys = window.partitionKeys.stream().map(this::key).toList();
        if (!readsObjects && keys.equals(window.partitionKeys)) {
            return call;
        }
        RexNode result = RelTypes.REX.makeOver(
                call.getType(),
                isCount ? Aggregate.SUM.operator(Type.LONG) : call.getAggOperator(),
                arguments,
                keys,
                window.orderKeys,
                window.getLowerBound(),
                window.getUpperBound(),
                window.getExclude(),
                window.isRows(),
                true,
                false,
                call.isDistinct(),
                false);
        return isCount ? Expressions.call("coalesce", result, Expressions.literal(0L)) : result;
    }

    private RexNode key(RexNode key) {
        RexNode origin = origins.substitute(key);
        return NestedOrigins.isNested(origin)
                ? COMMON_KEY.of(List.of(NestedGroups.valuesOfObjects(origin, false)))
                : key;
    }
}
