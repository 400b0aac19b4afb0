package io.diagon.sql.ppl;

import io.diagon.sql.plan.Expressions;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.plan.Scope;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.jspecify.annotations.Nullable;

/** The commands that put rows below others. Fields with the same name share a column, and a missing field is null. */
final class Unions {
    private Unions() {}

    static Pipe append(Pipe pipe) {
        return pipe.tokens().accept("[", "]")
                ? pipe
                : byName(List.of(pipe, pipe.query().subsearch(pipe.outer())));
    }

    static Pipe appendpipe(Pipe pipe) {
        return byName(List.of(pipe, pipe.query().continuation(pipe.again())));
    }

    /** @param before the input of the command, if it has one */
    static Pipe union(Pipelines query, @Nullable Scope outer, List<Pipe> before) {
        int max = query.words.options("maxout").count("maxout", 0);
        List<Pipe> inputs = new ArrayList<>(before);
        do {
            inputs.add(Sources.dataset(query, outer));
        } while (query.tokens.accept(",") || !query.words.isAtEnd() || inputs.size() < 2);
        return max == 0 ? byName(inputs) : byName(inputs).head(0, max);
    }

    private static Pipe byName(List<Pipe> inputs) {
        Map<String, Column> columns = new LinkedHashMap<>();
        Map<String, Type> types = new LinkedHashMap<>();
        for (Pipe input : inputs) {
            input.positions(_ -> true).forEach(i -> {
                Column column = input.columns().get(i);
                Type type = types.merge(column.name(), RelTypes.typeOf(input.reference(i)), Type::widest);
                columns.merge(
                        column.name(),
                        column,
                        (one, other) -> new Column(
                                "",
                                one.name(),
                                one.name(),
                                one.label().equals(other.label()) ? one.label() : type.toString(),
                                one.isInStar() || other.isInStar()));
            });
        }
        List<RelNode> aligned = inputs.stream()
                .map(input -> Relation.project(
                        input.node(),
                        types.entrySet().stream()
                                .map(field -> {
                                    int position = input.find(field.getKey());
                                    return Expressions.convert(
                                            position < 0 ? Expressions.literal(null) : input.reference(position),
                                            field.getValue());
                                })
                                .toList(),
                        Set.of()))
                .toList();
        return inputs.getFirst().with(LogicalUnion.create(aligned, true), List.copyOf(columns.values()));
    }

    /** {@code addtotals} and {@code addcoltotals}. */
    static Pipe totals(Pipe pipe, boolean isOfRows) {
        Options options = isOfRows
                ? pipe.words().options("label", "labelfield", "row", "col", "fieldname")
                : pipe.words().options("label", "labelfield");
        List<Expr.Name> listed = pipe.words().fields();
        options.read();
        List<Named> fields = (listed.isEmpty()
                        ? pipe.visible().stream()
                        : FieldNames.expand(pipe, listed).stream().map(Named::new))
                .filter(field -> pipe.type(field.value()).isNumeric())
                .toList();
        if (fields.isEmpty()) {
            throw pipe.query().invalid("a total needs a field with numbers");
        }
        Pipe rows = options.flag("row", isOfRows)
                ? pipe.set(
                        options.text("fieldname", "Total"),
                        pipe.call(
                                "sum",
                                fields.stream()
                                        .map(field -> pipe.call("ifnull", field.value(), 0))
                                        .toArray()))
                : pipe;
        if (!options.flag("col", !isOfRows)) {
            return rows;
        }
        Pipe sums = pipe.again()
                .group(fields.stream()
                        .map(field -> new Named(field.name(), pipe.call("sum", field.value())))
                        .toList());
        return byName(List.of(
                rows,
                options.has("labelfield")
                        ? sums.set(options.text("labelfield", ""), pipe.expression(options.text("label", "Total")))
                        : sums));
    }
}
