package io.diagon.sql.search;

import io.diagon.protocol.query.Program;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Step;
import io.diagon.protocol.query.Step.Op;
import io.diagon.sql.table.Encoding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * An expression in the operations of the engine, as a tree.
 *
 * @param step without its operands
 * @param size the nodes of the tree. Above {@link #MAX_SIZE} the engine cannot compute it, nor any tree that contains
 *     it
 */
record Computation(Step step, List<Computation> operands, int size) {
    /** Below the depth that the engine allows. */
    private static final int MAX_SIZE = 400;

    static final Computation UNSUPPORTED = new Computation(Step.getDefaultInstance(), List.of(), MAX_SIZE + 1);

    static Computation leaf(Step.Builder step) {
        return new Computation(step.build(), List.of(), 1);
    }

    static Computation constant(long value) {
        return leaf(Step.newBuilder().setConstant(value));
    }

    static Computation matches(Query query) {
        return leaf(Step.newBuilder().setOp(Op.MATCHES).setQuery(query));
    }

    /** @param operands of the types that the operation takes */
    static Computation of(Op op, Computation... operands) {
        int size = 1;
        for (Computation operand : operands) {
            size += operand.size;
        }
        Step.Type type =
                switch (op) {
                    case LENGTH, IS_NULL, TO_LONG, LESS, EQUAL -> Step.Type.LONG;
                    case TO_DOUBLE -> Step.Type.DOUBLE;
                    default -> operands[operands.length - 1].step.getType();
                };
        return size > MAX_SIZE
                ? UNSUPPORTED
                : new Computation(Step.newBuilder().setOp(op).setType(type).build(), List.of(operands), size);
    }

    boolean isSupported() {
        return size <= MAX_SIZE;
    }

    boolean hasQuery() {
        return step.hasQuery() || operands.stream().anyMatch(Computation::hasQuery);
    }

    boolean isDouble() {
        return step.getType() == Step.Type.DOUBLE;
    }

    Computation with(Op op, long constant) {
        return of(op, this, constant(constant));
    }

    Computation toDouble() {
        if (isDouble()) {
            return this;
        }
        return step.hasConstant()
                ? leaf(step.toBuilder().setType(Step.Type.DOUBLE).setConstant(Encoding.encode((double)
                        step.getConstant())))
                : of(Op.TO_DOUBLE, this);
    }

    Computation toLong() {
        return isDouble() ? of(Op.TO_LONG, this) : this;
    }

    Computation not() {
        return step.getOp() == Op.NOT ? operands.getFirst() : of(Op.NOT, this);
    }

    Computation and(Computation other) {
        return of(Op.AND, this, other);
    }

    Computation or(Computation other) {
        return not().and(other.not()).not();
    }

    /** Rounds a long down to a multiple of a positive width. */
    Computation floorTo(long width) {
        return with(Op.FLOOR_DIVIDE, width).with(Op.MULTIPLY, width);
    }

    /**
     * The width of {@link #floorTo}, or 1. A key without this factor has fewer bits, and its groups often fit into an
     * array.
     */
    long factor() {
        boolean isFloor = step.getOp() == Op.MULTIPLY
                && operands.getFirst().step.getOp() == Op.FLOOR_DIVIDE
                && operands.getFirst().operands.getLast().equals(operands.getLast());
        return isFloor ? operands.getLast().step.getConstant() : 1;
    }

    Computation withoutFactor() {
        return factor() == 1 ? this : operands.getFirst();
    }

    /**
     * Returns the position of its last step. Equal trees share their steps.
     *
     * @param steps those of a program in their order, with their positions
     */
    int addTo(SequencedMap<Step, Integer> steps) {
        Step.Builder own = step.toBuilder();
        operands.forEach(operand -> own.addOperands(operand.addTo(steps)));
        return steps.computeIfAbsent(own.build(), _ -> steps.size());
    }

    Program toProgram() {
        SequencedMap<Step, Integer> steps = new LinkedHashMap<>();
        addTo(steps);
        return Program.newBuilder().addAllSteps(steps.keySet()).build();
    }
}
