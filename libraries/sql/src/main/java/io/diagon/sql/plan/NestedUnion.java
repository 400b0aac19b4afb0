package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;

/**
 * Finds the {@link NestedOrigins} of a union. Its rows get the number of their input, and the columns that the origins
 * of any input read. It is used once.
 */
final class NestedUnion {
    private static final Scalar LOST_OBJECTS = Scalar.internal("lost objects", Type.STRUCT, _ -> {
        throw SearchException.invalid(
                "only UNION ALL keeps the fields of nested objects together: " + NestedOrigins.ADVICE);
    });

    /** A column of one input. It is null in the rows of the others. */
    private record Appended(int input, RexInputRef column) {}

    private final SetOp union;
    private final List<NestedOrigins> inputs;
    private final int width;
    private final List<Appended> appended = new ArrayList<>();

    private NestedUnion(SetOp union, List<NestedOrigins> inputs) {
        this.union = union;
        this.inputs = inputs;
        this.width = union.getRowType().getFieldCount();
    }

    /** Returns empty if no column comes from a nested object. */
    static Optional<NestedOrigins> origins(SetOp union) {
        return new NestedUnion(
                        union,
                        union.getInputs().stream()
                                .map(input -> NestedOrigins.of(input).orElseGet(() -> NestedOrigins.plain(input)))
                                .toList())
                .plan();
    }

    private Optional<NestedOrigins> plan() {
        List<Integer> nested = IntStream.range(0, width)
                .filter(i -> inputs.stream()
                        .anyMatch(
                                input -> NestedOrigins.isNested(input.columns().get(i))))
                .boxed()
                .toList();
        // The values of a single column cannot be mixed up.
        if (nested.size() < (union.all ? 1 : 2)) {
            return Optional.empty();
        }
        List<RexNode> columns = NestedOrigins.plain(union).columns();
        nested.forEach(i -> columns.set(i, union.all ? origin(i) : refusal(columns.get(i))));
        return Optional.of(new NestedOrigins(
                union.all
                        ? LogicalUnion.create(
                                IntStream.range(0, inputs.size())
                                        .mapToObj(this::rows)
                                        .toList(),
                                true)
                        : union,
                columns));
    }

    /** The objects would change which rows are equal. The query fails only if it aggregates the column. */
    private static RexNode refusal(RexNode column) {
        return Expressions.convert(
                NestedOrigins.OBJECT.of(List.of(LOST_OBJECTS.of(List.of(column)))), RelTypes.typeOf(column));
    }

    private RexNode origin(int column) {
        List<RexNode> cases = new ArrayList<>();
        for (int i = 0; i < inputs.size(); i++) {
            cases.add(isFrom(i));
            cases.add(overUnion(i, inputs.get(i).columns().get(column)));
        }
        cases.add(Expressions.literal(null));
        return Expressions.choose(cases);
    }

    private RexNode isFrom(int input) {
        RexNode number = Expressions.literal((long) input);
        return Expressions.call("=", new RexInputRef(width, number.getType()), number);
    }

    private RexNode overUnion(int input, RexNode origin) {
        return origin.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef column) {
                Appended wanted = new Appended(input, column);
                if (!appended.contains(wanted)) {
                    appended.add(wanted);
                }
                return new RexInputRef(width + 1 + appended.indexOf(wanted), RelTypes.of(RelTypes.typeOf(column)));
            }

            @Override
            public RexNode visitCall(RexCall call) {
                if (!NestedOrigins.isMarker(call)) {
                    return super.visitCall(call);
                }
                // A row of another input has one placeholder, so an expansion or a filter keeps it once.
                RexNode objects = Expressions.choose(List.of(
                        isFrom(input),
                        call.getOperands().getFirst().accept(this),
                        Expressions.convert(Expressions.literal(true), Type.STRUCT)));
                return Expressions.convert(call.clone(objects.getType(), List.of(objects)), RelTypes.typeOf(call));
            }
        });
    }

    private RelNode rows(int input) {
        RelNode rows = inputs.get(input).rows();
        List<RexNode> values =
                new ArrayList<>(RelTypes.REX.identityProjects(rows.getRowType()).subList(0, width));
        values.add(Expressions.literal((long) input));
        appended.forEach(each ->
                values.add(each.input == input ? each.column : RelTypes.REX.makeNullLiteral(each.column.getType())));
        return Relation.project(rows, values, Set.of());
    }
}
