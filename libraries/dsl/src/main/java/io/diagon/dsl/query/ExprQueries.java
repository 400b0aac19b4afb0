package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.INTEGER;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.ExprQuery;
import io.diagon.protocol.query.Expression;
import io.diagon.protocol.query.Expression.Op;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Map;

/** Parses {@code expr}, a tree of {@code {"field"}}, {@code {"const"}} and {@code {"op", "left", "right"}} nodes. */
final class ExprQueries {
    private static final int MAX_DEPTH = 80;

    private static final Map<String, Op> OPERATORS = Map.ofEntries(
            Map.entry("+", Op.ADD),
            Map.entry("-", Op.SUB),
            Map.entry("*", Op.MUL),
            Map.entry("/", Op.DIV),
            Map.entry("%", Op.MOD),
            Map.entry("pow", Op.POW),
            Map.entry("^", Op.POW),
            Map.entry("<", Op.LT),
            Map.entry("<=", Op.LE),
            Map.entry(">", Op.GT),
            Map.entry(">=", Op.GE),
            Map.entry("==", Op.EQ),
            Map.entry("!=", Op.NE),
            Map.entry("&&", Op.AND_ALSO),
            Map.entry("||", Op.OR_ELSE),
            Map.entry("!", Op.NOT),
            Map.entry("?:", Op.TERNARY),
            Map.entry("?", Op.TERNARY),
            Map.entry("ternary", Op.TERNARY),
            Map.entry("if", Op.TERNARY),
            Map.entry("abs", Op.ABS),
            Map.entry("sqrt", Op.SQRT),
            Map.entry("min", Op.MIN_OF),
            Map.entry("max", Op.MAX_OF),
            Map.entry("floor", Op.FLOOR),
            Map.entry("ceil", Op.CEIL),
            Map.entry("round", Op.ROUND),
            Map.entry("log", Op.LOG),
            Map.entry("ln", Op.LOG),
            Map.entry("log10", Op.LOG10),
            Map.entry("exp", Op.EXP_OF),
            Map.entry("sin", Op.SIN),
            Map.entry("cos", Op.COS),
            Map.entry("tan", Op.TAN),
            Map.entry("neg", Op.NEG));

    /**
     * The accepted names of the first, second and third operand. Operands can also be a list named "args" or
     * "operands".
     */
    private static final List<List<String>> OPERAND_NAMES = List.of(
            List.of("left", "operand", "arg", "value", "condition", "cond", "if"),
            List.of("right", "then"),
            List.of("else"));

    private static final QueryType LONG_FORM = QueryType.of(
            "expr",
            "{'expression': {'op': '>', 'left': {'field': 'price'}, 'right': {'const': 9}}}",
            Query.Builder::getExprBuilder,
            new Members<ExprQuery.Builder>()
                    .required(
                            "expression",
                            MemberType.of("expression", node -> expression(node, 0)),
                            ExprQuery.Builder::setExpression));

    /** The body may also be the expression itself. */
    static final QueryType TYPE = LONG_FORM.parsedBy((body, place) -> LONG_FORM
            .parser()
            .accept(body.members().containsKey("expression") ? body : body.under("expression"), place));

    private ExprQueries() {}

    private static Expression expression(Json node, int depth) {
        if (depth > MAX_DEPTH) {
            throw node.invalid("[expr] is nested deeper than [" + MAX_DEPTH + "]");
        }
        if (node.isNumber() || node.kind() == Json.Kind.BOOLEAN) {
            return constant(node);
        }
        if (!node.isObject()) {
            throw node.malformed("[expr] expects an object with [field], [const] or [op]");
        }
        Map<String, Json> members = node.members();
        if (members.containsKey("op")) {
            return operation(node, depth);
        }
        if (members.size() == 1 && members.containsKey("field")) {
            return Expression.newBuilder()
                    .setField(node.required("field").asText())
                    .build();
        }
        if (members.size() == 1 && members.containsKey("const")) {
            return constant(node.required("const"));
        }
        throw node.malformed("[expr] expects an object with [field], [const] or [op] but found " + members.keySet());
    }

    private static Expression constant(Json value) {
        return switch (value.kind()) {
            case STRING ->
                Expression.newBuilder().setStringConstant(value.text()).build();
            case BOOLEAN ->
                Expression.newBuilder().setConstant(value.asBoolean() ? 1 : 0).build();
            case INTEGER, DECIMAL ->
                Expression.newBuilder().setConstant(value.asDouble()).build();
            case NULL, OBJECT, ARRAY -> throw value.malformed("[expr] constant must be a number, boolean or string");
        };
    }

    private static Expression operation(Json node, int depth) {
        Json name = node.required("op");
        Op op = OPERATORS.get(name.asText());
        if (op == null) {
            throw name.malformed("[expr] unknown operator [" + name.asText() + "]");
        }
        Expression.Builder operation = Expression.newBuilder().setOp(op);
        int known = 1;
        Json list = node.members().getOrDefault("args", node.members().get("operands"));
        if (list != null) {
            list.asList().forEach(operand -> operation.addOperands(expression(operand, depth + 1)));
            known++;
        } else {
            for (List<String> names : OPERAND_NAMES) {
                for (String candidate : names) {
                    Json operand = node.members().get(candidate);
                    if (operand != null) {
                        operation.addOperands(expression(operand, depth + 1));
                        known++;
                    }
                }
            }
        }
        if (known != node.members().size()) {
            throw node.malformed("[expr] operator [" + name.asText() + "] has unknown parameters in "
                    + node.members().keySet());
        }
        if (op == Op.SUB && operation.getOperandsCount() == 1) {
            operation.setOp(Op.NEG);
        }
        requireOperands(operation, name);
        return operation.build();
    }

    private static void requireOperands(Expression.Builder operation, Json name) {
        int expected =
                switch (operation.getOp()) {
                    case ADD, SUB, MUL, DIV, MOD, POW, LT, LE, GT, GE, EQ, NE, AND_ALSO, OR_ELSE, MIN_OF, MAX_OF -> 2;
                    case TERNARY -> 3;
                    case NOT, ABS, SQRT, FLOOR, CEIL, ROUND, LOG, LOG10, EXP_OF, SIN, COS, TAN, NEG -> 1;
                    case OP_UNSPECIFIED, UNRECOGNIZED -> 0;
                };
        if (operation.getOperandsCount() != expected) {
            throw name.malformed("[expr] operator [" + name.asText() + "] takes [" + expected + "] operands but got ["
                    + operation.getOperandsCount() + "]");
        }
    }
}
