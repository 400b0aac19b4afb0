package io.diagon.sql.search;

import io.diagon.protocol.query.Step.Op;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.ArrayFunctions;
import io.diagon.sql.function.Functions;
import io.diagon.sql.run.Operator;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.table.Encoding.Form;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Gives an aggregation to the engine. If the engine cannot compute a key or a condition, it groups by the parts that it
 * can compute, and the coordinator evaluates the rest once for each of these groups. So {@code GROUP BY lower(host)}
 * calls the function once for each host. It is used once.
 */
public final class GroupPlanner {
    private final Search search;
    private final List<RexNode> columns;
    private final Computations computations;
    private final List<GroupRequest.Key> parts = new ArrayList<>();
    private boolean isPossible = true;

    /** @param columns the input of the aggregation, as expressions over the columns of the table */
    public GroupPlanner(Search search, List<RexNode> columns) {
        this.search = search;
        this.columns = columns;
        this.computations = new Computations(search);
    }

    /**
     * Returns empty if the coordinator has to read the rows.
     *
     * @param conditions of the rows, beside those of the search
     */
    public Optional<Operator> plan(List<RexNode> conditions, List<Integer> keyColumns, List<AggregateCall> calls) {
        List<GroupRequest.Metric> metrics = calls.stream().map(this::metric).toList();
        List<RexNode> keys = keyColumns.stream().map(columns::get).toList();
        Regrouping regrouping = null;
        if (conditions.isEmpty()
                && keys.stream().allMatch(key -> computations.of(key).isSupported() && search.form(key) != Form.IP)) {
            keys.forEach(key -> parts.add(whole(key)));
        } else {
            isPossible &= search.pushdown().hasExpressions()
                    && keys.stream().noneMatch(key -> RelTypes.typeOf(key) == Type.STRUCT);
            regrouping = new Regrouping(
                    keys.stream()
                            .map(key -> computations.of(key).isSupported() ? part(whole(key)) : overParts(key))
                            .toList(),
                    overParts(RexUtil.composeConjunction(RelTypes.REX, conditions)));
        }
        return isPossible
                ? Optional.of(new GroupSearch(
                        search, new GroupRequest(parts, metrics), regrouping, List.of(), Integer.MAX_VALUE))
                : Optional.empty();
    }

    private GroupRequest.Key whole(RexNode key) {
        return new GroupRequest.Key(
                computations.of(key),
                RelTypes.typeOf(key),
                search.form(key),
                search.field(key).orElse(null));
    }

    private Computation required(Computation computation) {
        isPossible &= computation.isSupported();
        return computation;
    }

    private GroupRequest.Metric metric(AggregateCall call) {
        Aggregate function = Aggregate.find(call.getAggregation().getName()).orElse(Aggregate.SINGLE_VALUE);
        boolean isExtreme = function == Aggregate.MIN || function == Aggregate.MAX;
        boolean needsNumbers = !isExtreme && function != Aggregate.COUNT;
        isPossible &= function.compareTo(Aggregate.PERCENTILE) <= 0 && !(needsNumbers && call.isDistinct());
        Computation filter = call.hasFilter() ? required(computations.condition(columns.get(call.filterArg))) : null;
        if (call.getArgList().isEmpty()) {
            return GroupRequest.Metric.ofRows(filter);
        }
        RexNode operand = columns.get(call.getArgList().getFirst());
        if (function == Aggregate.COUNT && !call.isDistinct()) {
            Computation exists = search.completeField(operand)
                    .map(field -> Computation.matches(Conditions.exists(field)))
                    .orElseGet(() -> Computation.of(Op.IS_NULL, computations.value(operand))
                            .not());
            return GroupRequest.Metric.ofRows(required(filter == null ? exists : exists.and(filter)));
        }
        double percent = call.getArgList().size() == 1
                ? 0
                : RelTypes.constant(columns.get(call.getArgList().getLast())) instanceof Number number
                        ? number.doubleValue()
                        : -1;
        isPossible &= percent >= 0 && percent <= 100 && !(isExtreme && search.form(operand) == Form.IP);
        Encoding encoding = new Encoding(RelTypes.typeOf(operand), search.form(operand), 1);
        return new GroupRequest.Metric(
                function,
                required(needsNumbers ? computations.number(operand) : computations.of(operand)),
                encoding,
                percent,
                filter);
    }

    /** Returns the expression over the keys of the engine. */
    private RexNode overParts(RexNode expression) {
        if (expression instanceof RexLiteral || !isPossible) {
            return expression;
        }
        Computation value = computations.of(expression);
        Type type = RelTypes.typeOf(expression);
        if (value.isSupported()) {
            // Such values mostly differ, so the groups would be as many as the rows.
            isPossible = !value.isDouble() && !(type == Type.TIMESTAMP && expression instanceof RexInputRef);
            return part(new GroupRequest.Key(value, type, search.form(expression), null));
        }
        if (!(expression instanceof RexCall call) || !call.getOperator().isDeterministic() || readsArray(call)) {
            isPossible = false;
            return expression;
        }
        long resolution = TimeComputations.resolution(call);
        return byBranch(call)
                .orElseGet(() -> call.clone(
                        call.getType(),
                        call.getOperands().stream()
                                .map(operand -> resolution > 1
                                                && computations.millis(operand).isSupported()
                                        ? part(new GroupRequest.Key(
                                                required(computations
                                                        .millis(operand)
                                                        .floorTo(resolution)),
                                                Type.TIMESTAMP,
                                                Form.PLAIN,
                                                null))
                                        : overParts(operand))
                                .toList()));
    }

    /** A group has neither the duplicates nor the nulls of an array. */
    private static boolean readsArray(RexCall call) {
        return ArrayFunctions.readsElements(call)
                && call.getOperands().stream().anyMatch(RexInputRef.class::isInstance);
    }

    /** One key replaces all conditions of a {@code CASE}: the position of the first that holds. */
    private Optional<RexNode> byBranch(RexCall call) {
        List<RexNode> operands = call.getOperands();
        Computation branch =
                call.isA(SqlKind.CASE) ? Computation.constant(operands.size() / 2) : Computation.UNSUPPORTED;
        for (int i = operands.size() - 3; i >= 0 && branch.isSupported(); i -= 2) {
            branch =
                    Computation.of(Op.IF, computations.condition(operands.get(i)), Computation.constant(i / 2), branch);
        }
        if (!branch.isSupported()) {
            return Optional.empty();
        }
        RexNode position = part(new GroupRequest.Key(branch, Type.LONG, Form.PLAIN, null));
        return Optional.of(call.clone(
                call.getType(),
                IntStream.range(0, operands.size())
                        .mapToObj(i -> i % 2 == 0 && i + 1 < operands.size()
                                ? Functions.get("=")
                                        .of(List.of(position, RelTypes.REX.makeExactLiteral(BigDecimal.valueOf(i / 2))))
                                : overParts(operands.get(i)))
                        .toList()));
    }

    private RexNode part(GroupRequest.Key key) {
        if (key.field() != null || !parts.contains(key)) {
            parts.add(key);
        }
        return new RexInputRef(
                parts.lastIndexOf(key), RelTypes.of(key.encoding().type()));
    }
}
