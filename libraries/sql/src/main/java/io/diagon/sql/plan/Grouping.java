package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The aggregation of one query. Its select list is first translated over the input, with a made-up column for each
 * aggregate. Then {@link #rewrite} turns each expression into one over the groups.
 */
public final class Grouping {
    private record Call(
            Aggregate function,
            List<RexNode> arguments,
            boolean isDistinct,
            @Nullable RexNode filter) {
        SqlAggFunction operator() {
            return function.operator(argumentType());
        }

        Type argumentType() {
            return arguments.isEmpty() ? Type.UNDEFINED : RelTypes.typeOf(arguments.getFirst());
        }

        RelDataType type() {
            return RelTypes.FACTORY.createTypeWithNullability(
                    RelTypes.of(function.result(argumentType())), function != Aggregate.COUNT);
        }
    }

    /** A call of {@code GROUPING} is a key that each set of keys replaces with a constant. */
    private static final Scalar INDICATOR = Scalar.internal("grouping", Type.INTEGER, _ -> {
        throw SearchException.invalid("[grouping] is not allowed in GROUP BY");
    });

    private final int inputWidth;
    private final Map<RexNode, Integer> keys = new LinkedHashMap<>();
    private final Map<Call, Integer> calls = new LinkedHashMap<>();

    /** The columns of the groups, if sets of keys have changed which of them may be null. */
    private @Nullable RelDataType rowType;

    public Grouping(int inputWidth) {
        this.inputWidth = inputWidth;
    }

    private static <T> int positionIn(Map<T, Integer> all, T element) {
        return all.computeIfAbsent(element, _ -> all.size());
    }

    /** Returns the made-up column. */
    RexNode add(Aggregate function, List<RexNode> arguments, boolean isDistinct, @Nullable RexNode filter) {
        Call call = new Call(function, arguments, isDistinct, filter);
        return new RexInputRef(inputWidth + positionIn(calls, call), call.type());
    }

    /** Appends a grouping key, unless an equal one exists. Add all keys before {@link #rewrite}. */
    public void addKey(RexNode key) {
        positionIn(keys, key);
    }

    /** Returns a number with a bit for each of these keys. It is set in the groups that lack the key. */
    RexNode addIndicator(List<RexNode> ofKeys) {
        RexNode indicator = INDICATOR.of(ofKeys);
        addKey(indicator);
        return indicator;
    }

    boolean isKey(RexNode expression) {
        return keys.containsKey(expression);
    }

    boolean isEmpty() {
        return keys.isEmpty() && calls.isEmpty();
    }

    /** Whether the expression reads the made-up column of an aggregate. Valid only before {@link #rewrite}. */
    public boolean hasAggregate(RexNode expression) {
        return RelOptUtil.InputFinder.bits(expression).length() > inputWidth;
    }

    /** Builds the aggregation over the input. Its columns are the keys and then the aggregates. */
    public RelNode apply(RelNode input, Set<CorrelationId> correlations) {
        return groups(input, correlations, List.copyOf(keys.keySet()));
    }

    /**
     * Unites the groups by each set of keys. Totals do not come from finer groups, because a row with several values
     * is in several of those.
     */
    RelNode apply(RelNode input, Set<CorrelationId> correlations, List<Set<RexNode>> sets) {
        if (sets.equals(List.of(keys.keySet()))) {
            return apply(input, correlations);
        }
        List<RelNode> parts = new ArrayList<>();
        for (Set<RexNode> set : sets) {
            List<RexNode> present = keys.keySet().stream().filter(set::contains).toList();
            RelNode groups = present.isEmpty() && calls.isEmpty()
                    ? LogicalValues.createOneRow(input.getCluster())
                    : groups(input, correlations, present);
            List<RexNode> columns = RelTypes.REX.identityProjects(groups.getRowType());
            Stream<RexNode> allKeys = keys.keySet().stream()
                    .map(key -> set.contains(key) ? columns.get(present.indexOf(key)) : constantFor(key, set));
            parts.add(Relation.project(
                    groups,
                    Stream.concat(allKeys, columns.stream().skip(present.size()).limit(calls.size()))
                            .toList(),
                    Set.of()));
        }
        RelNode all = parts.size() == 1 ? parts.getFirst() : LogicalUnion.create(parts, true);
        rowType = all.getRowType();
        return all;
    }

    private static RexNode constantFor(RexNode absentKey, Set<RexNode> set) {
        return absentKey instanceof RexCall call && INDICATOR.equals(Scalar.of(call))
                ? Expressions.literal(call.getOperands().stream()
                        .mapToLong(key -> set.contains(key) ? 0 : 1)
                        .reduce(0, (bits, bit) -> 2 * bits + bit))
                : RelTypes.REX.makeNullLiteral(absentKey.getType());
    }

    private RelNode groups(RelNode input, Set<CorrelationId> correlations, List<RexNode> byKeys) {
        Map<RexNode, Integer> columns = new LinkedHashMap<>();
        byKeys.forEach(key -> positionIn(columns, key));
        List<AggregateCall> aggregates = new ArrayList<>();
        for (Call call : calls.keySet()) {
            aggregates.add(AggregateCall.create(
                    call.operator(),
                    call.isDistinct,
                    false,
                    false,
                    List.of(),
                    call.arguments.stream()
                            .map(argument -> positionIn(columns, argument))
                            .toList(),
                    call.filter == null
                            ? -1
                            : positionIn(columns, RelTypes.REX.makeCall(SqlStdOperatorTable.IS_TRUE, call.filter)),
                    null,
                    RelCollations.EMPTY,
                    call.type(),
                    null));
        }
        if (columns.isEmpty()) {
            positionIn(columns, Expressions.literal(0L)); // some rules of Calcite need a column
        }
        return LogicalAggregate.create(
                Relation.project(input, List.copyOf(columns.keySet()), correlations),
                List.of(),
                ImmutableBitSet.range(byKeys.size()),
                null,
                aggregates);
    }

    /** @param ungrouped makes the error for a column that is neither a key nor in an aggregate */
    public RexNode rewrite(RexNode expression, IntFunction<SearchException> ungrouped) {
        return expression.accept(new RexShuttle() {
            private Optional<RexNode> key(RexNode node) {
                return Optional.ofNullable(keys.get(node))
                        .map(position -> rowType == null
                                ? new RexInputRef(position, node.getType())
                                : RexInputRef.of(position, rowType));
            }

            @Override
            public RexNode visitCall(RexCall call) {
                return key(call).orElseGet(() -> super.visitCall(call));
            }

            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return column.getIndex() >= inputWidth
                        ? new RexInputRef(keys.size() + column.getIndex() - inputWidth, column.getType())
                        : key(column).orElseThrow(() -> ungrouped.apply(column.getIndex()));
            }
        });
    }
}
