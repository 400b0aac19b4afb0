package io.diagon.sql.plan;

import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.Lambda;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Keeps the values of each nested object together in an aggregation. A key in a nested field makes a row for each
 * object. An aggregate of any other nested field takes a value from each object of a row. It is used once.
 */
final class NestedGroups {

    /** They choose the value of one row. */
    static final Set<String> OF_ROWS = Set.of("EARLIEST", "LATEST", "SINGLE_VALUE");

    private final LogicalAggregate aggregate;
    private RelNode rows;

    /** The input of the aggregation, over these rows. */
    private final List<RexNode> columns;

    private NestedGroups(LogicalAggregate aggregate, NestedOrigins origins) {
        this.aggregate = aggregate;
        this.rows = origins.rows();
        this.columns = new ArrayList<>(origins.columns());
    }

    /** Returns empty if the aggregation reads no nested field. */
    static Optional<RelNode> rewrite(LogicalAggregate aggregate) {
        return NestedOrigins.of(aggregate.getInput())
                .map(origins -> new NestedGroups(aggregate, origins))
                .filter(groups -> !groups.inKeys(NestedOrigins.OBJECT).isEmpty()
                        || aggregate.getAggCallList().stream().anyMatch(groups::readsObjects))
                .map(NestedGroups::plan);
    }

    private List<RexCall> inKeys(Scalar marker) {
        return aggregate.getGroupSet().asList().stream()
                .flatMap(key -> NestedOrigins.find(marker, columns.get(key)).stream())
                .distinct()
                .toList();
    }

    private boolean readsObjects(AggregateCall call) {
        return !OF_ROWS.contains(call.getAggregation().getName()) && NestedOrigins.isNested(argument(call));
    }

    /** Null where the filter of the call does not hold. */
    private RexNode argument(AggregateCall call) {
        RexNode value = call.getArgList().isEmpty()
                ? Expressions.literal(1L)
                : columns.get(call.getArgList().getFirst());
        return call.hasFilter() ? onlyIf(columns.get(call.filterArg), value) : value;
    }

    private RelNode plan() {
        expandKeys();
        List<AggregateCall> calls = aggregate.getAggCallList().stream()
                .map(call -> readsObjects(call) ? overObjects(call) : call)
                .toList();
        for (int i = 0; i < columns.size(); i++) {
            if (NestedOrigins.isNested(columns.get(i))) {
                columns.set(i, RexInputRef.of(i, rows.getRowType()));
            }
        }
        RelNode groups = LogicalAggregate.create(
                Relation.project(rows, columns, Set.of()), List.of(), aggregate.getGroupSet(), null, calls);
        List<RexNode> results = new ArrayList<>(RelTypes.REX.identityProjects(groups.getRowType()));
        for (int i = aggregate.getGroupCount(); i < results.size(); i++) {
            if (isCount(aggregate.getAggCallList().get(i - aggregate.getGroupCount()))) {
                results.set(i, Expressions.call("coalesce", results.get(i), Expressions.literal(0L)));
            }
        }
        return Trimmer.trimAll(Relation.project(groups, results, Set.of()));
    }

    private void expandKeys() {
        while (!inKeys(NestedOrigins.OBJECT).isEmpty()) {
            RexCall marker = inKeys(NestedOrigins.OBJECT).getFirst();
            List<RexNode> values = new ArrayList<>(RelTypes.REX.identityProjects(rows.getRowType()));
            values.add(marker.getOperands().getFirst());
            rows = new Expansion(Relation.project(rows, values, Set.of()), values.size() - 1);
            columns.replaceAll(column -> replace(column, marker, RexInputRef.of(values.size() - 1, rows.getRowType())));
        }
        List<RexNode> required = inKeys(NestedOrigins.REQUIRED).stream()
                .map(NestedGroups::exists)
                .toList();
        rows = Relation.filter(rows, RexUtil.composeConjunction(RelTypes.REX, required), Set.of());
    }

    /** {@code COUNT} would count an array once, so it becomes a sum. */
    private AggregateCall overObjects(AggregateCall call) {
        List<Integer> arguments = Stream.concat(
                        Stream.of(columns.size()), call.getArgList().stream().skip(1))
                .toList();
        columns.add(valuesOfObjects(argument(call), isCount(call)));
        return isCount(call)
                ? AggregateCall.create(
                        Aggregate.SUM.operator(Type.LONG),
                        false,
                        false,
                        false,
                        List.of(),
                        arguments,
                        -1,
                        null,
                        RelCollations.EMPTY,
                        RelTypes.of(Type.LONG),
                        null)
                : call.withArgList(arguments).withFilter(-1);
    }

    /** An array with the value of each object, or for a count with a 1 for each object that has a value. */
    static RexNode valuesOfObjects(RexNode value, boolean isCount) {
        return ofEachObject(isCount ? onlyIf(exists(value), Expressions.literal(1L)) : value, -1);
    }

    /** @param variable negative, unlike those of the query */
    private static RexNode ofEachObject(RexNode value, long variable) {
        List<RexCall> markers = NestedOrigins.find(NestedOrigins.OBJECT, value);
        if (markers.isEmpty()) {
            return value;
        }
        RexNode number = Expressions.literal(variable);
        RexNode object = Lambda.call(Lambda.VARIABLE, Type.STRUCT, List.of(number));
        RexNode body = onlyIf(exists(object), ofEachObject(replace(value, markers.getFirst(), object), variable - 1));
        return Expressions.call(
                "transform",
                markers.getFirst().getOperands().getFirst(),
                Lambda.call(Lambda.FUNCTION, RelTypes.typeOf(body), List.of(body, number)));
    }

    private static boolean isCount(AggregateCall call) {
        return call.getAggregation().getKind() == SqlKind.COUNT && !call.isDistinct();
    }

    private static RexNode exists(RexNode value) {
        return RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NOT_NULL, value);
    }

    private static RexNode onlyIf(RexNode condition, RexNode value) {
        return Expressions.choose(List.of(condition, value, Expressions.literal(null)));
    }

    private static RexNode replace(RexNode expression, RexCall marker, RexNode object) {
        return expression.accept(new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                return call.equals(marker)
                        ? object
                        : NestedOrigins.readsAllObjects(call) ? call : super.visitCall(call);
            }
        });
    }
}
