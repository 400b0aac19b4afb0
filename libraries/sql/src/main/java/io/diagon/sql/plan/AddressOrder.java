package io.diagon.sql.plan;

import io.diagon.sql.syntax.Expr;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;

/**
 * An IP address is a text at run time. Comparisons, sorts and extremes use its key instead, which has the order of the
 * addresses.
 */
public record AddressOrder(ExpressionPlanner planner) {
    private static final String KEY = "key of ip";

    /** @param value the plan of the expression */
    public boolean isAddress(Expr expression, RexNode value) {
        return expression instanceof Expr.Call call
                ? call.name().equals("ip")
                        || (call.name().equals("cast")
                                && call.arguments().getLast() instanceof Expr.Literal type
                                && "ip".equals(type.value()))
                : planner.label(expression, value).equals("ip");
    }

    static RexNode key(RexNode address) {
        return Expressions.call(KEY, address);
    }

    /** The expression by which the address sorts. */
    public static Expr key(Expr address) {
        return new Expr.Call(KEY, List.of(address), address.offset());
    }

    /** Returns the keys of the operands of a comparison; empty if none is an address. */
    public Optional<List<RexNode>> keys(Expr.Call comparison, List<RexNode> operands) {
        return IntStream.range(0, operands.size())
                        .anyMatch(i -> isAddress(comparison.arguments().get(i), operands.get(i)))
                ? Optional.of(operands.stream().map(AddressOrder::key).toList())
                : Optional.empty();
    }

    /** Whether the call is the least or the greatest address of a field in many rows. */
    boolean isExtreme(Expr.Call call) {
        return (call.name().equals("min") || call.name().equals("max"))
                && (planner.grouping() != null || call.window() != null)
                && call.arguments().size() == 1
                && call.arguments().getFirst() instanceof Expr.Name field
                && planner.scope()
                        .resolve(field)
                        .filter(value -> isAddress(field, value))
                        .isPresent();
    }

    RexNode extreme(Expr.Call call) {
        List<Expr> keys = List.of(key(call.arguments().getFirst()));
        return Expressions.call("ip of key", planner.plan(call.withArguments(keys)));
    }
}
