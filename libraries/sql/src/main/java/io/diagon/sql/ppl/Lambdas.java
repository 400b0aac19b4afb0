package io.diagon.sql.ppl;

import io.diagon.sql.function.Functions;
import io.diagon.sql.function.Lambda;
import io.diagon.sql.plan.ExpressionPlanner;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Plans the functions that evaluate an expression for each element of an array. It numbers the variables of one query.
 */
final class Lambdas {
    private long variables;

    RexNode plan(ExpressionPlanner planner, Expr.Call call) {
        boolean reduces = call.name().equals("reduce");
        planner.checkArguments(call, reduces ? 3 : 2, reduces ? 4 : 2);
        List<Expr> arguments = call.arguments();
        RexNode array = planner.plan(arguments.getFirst());
        Type element = RelTypes.typeOf(array);
        if (reduces) {
            RexNode start = planner.plan(arguments.get(1));
            // The first step may widen the type of the result.
            Type result = RelTypes.typeOf(start)
                    .widest(RelTypes.typeOf(lambda(planner, arguments.get(2), RelTypes.typeOf(start), element)));
            List<RexNode> operands = new ArrayList<>(List.of(
                    array, Expressions.convert(start, result), lambda(planner, arguments.get(2), result, element)));
            arguments.stream().skip(3).forEach(last -> operands.add(lambda(planner, last, result)));
            return Functions.get("reduce").of(operands);
        }
        Expr own = new Expr.Name(List.of(" element"), call.offset());
        Expr function =
                switch (call.name()) {
                    case "mvmap" ->
                        new Expr.Call(
                                "->",
                                call.offset(),
                                firstField(arguments.getFirst()).orElse(own),
                                arguments.getLast());
                    case "mvfind" ->
                        new Expr.Call(
                                "->",
                                call.offset(),
                                own,
                                new Expr.Call("regexp_match", call.offset(), own, arguments.getLast()));
                    default -> arguments.getLast();
                };
        return Expressions.call(
                call.name().replace("mvmap", "transform"), array, lambda(planner, function, element, Type.INTEGER));
    }

    private static Optional<Expr> firstField(Expr value) {
        return value instanceof Expr.Call call
                ? call.arguments().stream().findFirst().flatMap(Lambdas::firstField)
                : Optional.of(value).filter(Expr.Name.class::isInstance);
    }

    private RexNode lambda(ExpressionPlanner planner, Expr argument, Type... types) {
        if (!(argument instanceof Expr.Call call)
                || !call.name().equals("->")
                || call.arguments().size() > types.length + 1) {
            throw planner.invalid(
                    argument, "expected a lambda with at most [" + types.length + "] variables, such as [x -> x > 0]");
        }
        Map<String, RexNode> bound = new HashMap<>();
        List<RexNode> operands = new ArrayList<>();
        for (int i = 0; i < call.arguments().size() - 1; i++) {
            operands.add(Expressions.literal(variables++));
            bound.put(
                    call.arguments().get(i).toString(),
                    Lambda.call(Lambda.VARIABLE, types[i], List.of(operands.getLast())));
        }
        RexNode body = planner.scope()
                .with(
                        bound,
                        () -> planner.with(Map.of(), null, false)
                                .plan(call.arguments().getLast()));
        if (RexUtil.SubQueryFinder.find(body) != null) {
            throw planner.invalid(argument, "a subsearch in a lambda is not supported");
        }
        operands.addFirst(body);
        return Lambda.call(Lambda.FUNCTION, RelTypes.typeOf(body), operands);
    }
}
