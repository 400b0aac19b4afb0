package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.logical.LogicalAggregate;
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

    private final int inputWidth;
    private final Map<RexNode, Integer> keys = new LinkedHashMap<>();
    private final Map<Call, Integer> calls = new LinkedHashMap<>();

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
        Map<RexNode, Integer> columns = new LinkedHashMap<>(keys);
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
                ImmutableBitSet.range(keys.size()),
                null,
                aggregates);
    }

    /** @param ungrouped makes the error for a column that is neither a key nor in an aggregate */
    public RexNode rewrite(RexNode expression, IntFunction<SearchException> ungrouped) {
        return expression.accept(new RexShuttle() {
            private Optional<RexNode> key(RexNode node) {
                return Optional.ofNullable(keys.get(node)).map(position -> new RexInputRef(position, node.getType()));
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
