package io.diagon.sql.ppl;

import io.diagon.index.Wildcards;
import io.diagon.sql.function.Patterns;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.search.Highlights;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The commands that choose, name and compute the fields of each row. */
final class FieldCommands {
    private static final List<String> CONVERSIONS =
            List.of("auto", "num", "rmcomma", "rmunit", "memk", "dur2sec", "mstime", "ctime", "mktime", "none");

    private FieldCommands() {}

    static Pipe fields(Pipe input) {
        boolean removes = !input.tokens().accept("+") && input.tokens().accept("-");
        List<Expr.Name> names = FieldNames.expand(input, input.words().someFields());
        if (removes) {
            Set<Integer> removed = withMembers(input, names).boxed().collect(Collectors.toSet());
            return input.select(input.positions(_ -> true).filter(i -> !removed.contains(i)));
        }
        List<Named> members = names.stream()
                .filter(name -> input.planner().scope().find(name) < 0)
                .map(Named::new)
                .toList();
        Pipe pipe = members.isEmpty() ? input : input.set(members);
        List<Column> columns = new ArrayList<>(pipe.columns());
        for (Expr.Name name : names) {
            int position = FieldNames.position(pipe, name);
            Column old = columns.get(position);
            columns.set(position, new Column(old.table(), old.name(), old.title(), old.label(), true));
        }
        return pipe.with(pipe.node(), columns)
                .select(IntStream.concat(
                                withMembers(pipe, names),
                                pipe.positions(column -> column.name().equals(Highlights.COLUMN)))
                        .distinct());
    }

    private static IntStream withMembers(Pipe pipe, List<Expr.Name> names) {
        return IntStream.concat(
                        names.stream().mapToInt(name -> FieldNames.position(pipe, name)),
                        names.stream()
                                .map(Expr.Name::toString)
                                .flatMapToInt(name -> pipe.positions(column -> Projection.isMember(column, name))))
                .distinct();
    }

    static Pipe rename(Pipe input) {
        Pipe pipe = input;
        do {
            Expr.Name from = pipe.words().field();
            pipe.tokens().expect("as");
            String to = pipe.words().field().toString();
            String replacement = FieldNames.toReplacement(pipe, from.toString(), to);
            if (!Wildcards.isPattern(from.toString()) && pipe.planner().scope().find(from) < 0) {
                pipe = pipe.set(to, from);
                continue;
            }
            Map<Integer, String> names = new HashMap<>();
            for (Expr.Name field : FieldNames.expand(pipe, List.of(from))) {
                names.put(
                        FieldNames.position(pipe, field),
                        pipe.words()
                                .name(
                                        Patterns.matcher(FieldNames.toRegex(from.toString()), field.toString())
                                                .replaceFirst(replacement),
                                        from.offset())
                                .toString());
            }
            pipe = rename(pipe, names);
        } while (pipe.tokens().accept(",") || !pipe.words().isAtEnd());
        return pipe;
    }

    /** The members of an object follow it, and a field that has one of the new names ends. */
    static Pipe rename(Pipe pipe, Map<Integer, String> names) {
        if (Set.copyOf(names.values()).size() < names.size()) {
            throw pipe.query().invalid("several fields get the same name");
        }
        List<Column> old = pipe.columns();
        List<Column> columns = new ArrayList<>(old);
        names.values()
                .forEach(name -> pipe.positions(
                                column -> column.name().equals(name) || Projection.isMember(column, name))
                        .forEach(i -> columns.set(i, Pipe.column("", ""))));
        names.forEach((position, name) -> {
            String oldName = old.get(position).name();
            pipe.positions(column -> Projection.isMember(column, oldName)).forEach(i -> {
                Column member = old.get(i);
                columns.set(i, member.renamed(name + member.name().substring(oldName.length()), false));
            });
        });
        names.forEach(
                (position, name) -> columns.set(position, old.get(position).renamed(name, true)));
        return pipe.with(pipe.node(), columns);
    }

    static Pipe eval(Pipe pipe) {
        return assign(pipe, assignments(pipe, pipe.query().expressions::parse));
    }

    /** Also joins texts with dots, as in {@code "$".price}. */
    static Pipe fieldformat(Pipe pipe) {
        return assign(pipe, assignments(pipe, () -> {
            List<Expr> parts = pipe.tokens().list(".", pipe.query().expressions::parse);
            return parts.size() == 1 ? parts.getFirst() : pipe.call("concat", parts.toArray());
        }));
    }

    static List<Named> assignments(Pipe pipe, Supplier<Expr> value) {
        return pipe.tokens().list(() -> {
            String name = pipe.words().field().toString();
            pipe.tokens().expect("=");
            return new Named(name, value.get());
        });
    }

    /** Each value may use the fields before it. */
    static Pipe assign(Pipe input, List<Named> assignments) {
        Pipe pipe = input;
        for (Named each : assignments) {
            pipe = pipe.set(each.name(), each.value());
        }
        return pipe;
    }

    static Pipe fillnull(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        if (tokens.accept("using")) {
            return pipe.set(assignments(pipe, pipe.query().expressions::sum).stream()
                    .map(each -> new Named(
                            each.name(),
                            pipe.call(
                                    "ifnull",
                                    pipe.words().name(each.name(), pipe.query().offset()),
                                    each.value())))
                    .toList());
        }
        if (!tokens.accept("with") && !tokens.accept("value", "=")) {
            throw tokens.expected("WITH, USING or value=");
        }
        Expr value = pipe.query().expressions.sum();
        tokens.accept("in");
        List<Named> fields = pipe.words().fields().stream().map(Named::new).toList();
        return pipe.set((fields.isEmpty() ? pipe.visible() : fields)
                .stream()
                        .map(field -> new Named(field.name(), pipe.call("ifnull", field.value(), value)))
                        .toList());
    }

    static Pipe convert(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        String format = pipe.words().options("timeformat").text("timeformat", "%m/%d/%Y %H:%M:%S");
        Projection result = new Projection(pipe);
        do {
            Token function = tokens.next();
            if (!CONVERSIONS.contains(function.lowerCase())) {
                throw pipe.query().planning.unknown("conversion", function.text(), CONVERSIONS, function.start());
            }
            tokens.expect("(");
            List<Expr.Name> fields =
                    FieldNames.expand(pipe, List.of(pipe.words().field()));
            tokens.expect(")");
            for (Expr.Name field : fields) {
                result.set(
                        fields.size() == 1 ? pipe.words().alias(field.toString()) : field.toString(),
                        switch (function.lowerCase()) {
                            case "none" -> field;
                            case "ctime" ->
                                pipe.call(
                                        "strftime",
                                        pipe.type(field).isTemporal() ? field : pipe.call("tonumber", field),
                                        format);
                            case "mktime" -> pipe.call("convert mktime", field, format);
                            default -> pipe.call("convert " + function.lowerCase(), field);
                        });
            }
        } while (tokens.accept(",") || !pipe.words().isAtEnd());
        return result.build();
    }
}
