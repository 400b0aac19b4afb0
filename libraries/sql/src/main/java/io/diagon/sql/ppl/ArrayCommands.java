package io.diagon.sql.ppl;

import io.diagon.sql.plan.Expansion;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;

/** The commands that take arrays and objects apart, or make them. */
final class ArrayCommands {
    private ArrayCommands() {}

    static Pipe expand(Pipe input) {
        Expr.Name field = input.words().field();
        String alias = input.words().alias(field.toString());
        int limit = input.words().options("limit").count("limit", 0);
        Pipe pipe = input.append(limit == 0 ? field : input.call("mvindex", field, 0, limit - 1));
        RexNode element = pipe.reference(input.columns().size());
        pipe = new Projection(expand(pipe, input.columns().size()))
                .set(field.toString(), element, RelTypes.typeOf(element).toString())
                .build();
        return FieldCommands.rename(pipe, Map.of(pipe.find(field.toString()), alias));
    }

    static Pipe expand(Pipe pipe, int column) {
        return pipe.with(new Expansion(pipe.node(), column), pipe.columns());
    }

    /** The rows are compared as JSON, because a group by an array would be one for each element. */
    static Pipe mvcombine(Pipe input) {
        Expr.Name field = input.words().field();
        Expr others = input.call(
                "json_array",
                input.visible().stream()
                        .filter(each -> !each.name().equals(field.toString()))
                        .map(Named::value)
                        .toArray());
        Pipe pipe = input.append(others);
        List<Expr> partition = List.of(pipe.last());
        return pipe.set(
                        field.toString(),
                        Pipe.over(
                                pipe.call("take", field, Integer.MAX_VALUE),
                                partition,
                                -Integer.MAX_VALUE,
                                Integer.MAX_VALUE))
                .firstOfEach(partition, 1);
    }

    static Pipe nomv(Pipe pipe) {
        Expr.Name field = pipe.words().field();
        return pipe.set(field.toString(), pipe.call("mvjoin", field, "\n"));
    }

    static Pipe flatten(Pipe pipe) {
        Expr.Name field = pipe.words().field();
        String object = pipe.columns().get(FieldNames.position(pipe, field)).name();
        int[] members = pipe.positions(column -> FieldNames.parent(column).equals(object))
                .toArray();
        if (pipe.type(field) != Type.STRUCT || members.length == 0) {
            throw pipe.planner().invalid(field, "[flatten] needs an object whose fields are in the mapping");
        }
        List<?> names = pipe.tokens().accept("as")
                ? aliases(pipe)
                : IntStream.of(members)
                        .mapToObj(i -> pipe.columns().get(i).name().substring(object.length() + 1))
                        .toList();
        if (names.size() != members.length) {
            throw pipe.planner().invalid(field, "the object needs [" + members.length + "] aliases");
        }
        return pipe.set(IntStream.range(0, members.length)
                .mapToObj(i -> new Named(names.get(i).toString(), pipe.at(members[i])))
                .toList());
    }

    private static List<Expr.Name> aliases(Pipe pipe) {
        boolean isEnclosed = pipe.tokens().accept("(");
        List<Expr.Name> names = pipe.words().someFields();
        if (isEnclosed) {
            pipe.tokens().expect(")");
        }
        return names;
    }
}
