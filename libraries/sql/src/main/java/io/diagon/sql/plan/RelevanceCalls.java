package io.diagon.sql.plan;

import io.diagon.sql.search.Highlights;
import io.diagon.sql.search.Relevance;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;

/**
 * Translates {@code match} and its kin, {@code score} and {@code highlight}. Their options have the form
 * {@code name=value}.
 */
record RelevanceCalls(ExpressionPlanner planner) {
    /** Returns empty for any other function. */
    Optional<RexNode> plan(Expr.Call call) {
        if (call.name().equals("highlight")) {
            return Optional.of(highlight(call));
        }
        if (Set.of("score", "score_query", "scorequery").contains(call.name())) {
            planner.checkArguments(call, 1, 2);
            Map<String, Object> boost = call.arguments().size() == 1
                    ? Map.of()
                    : Map.of("boost", constant(call.arguments().getLast()));
            return Optional.of(Optional.of(call.arguments().getFirst())
                    .flatMap(inner -> inner instanceof Expr.Call query ? query(query, boost) : Optional.empty())
                    .orElseThrow(() -> planner.invalid(call, "[" + call.name() + "] takes a relevance function")));
        }
        // The older form is: field = match_query('text')
        if (call.name().equals("=")
                && call.arguments().getLast() instanceof Expr.Call inner
                && inner.arguments().size() == 1
                && Relevance.queryType(inner.name()).isPresent()) {
            return query(
                    new Expr.Call(
                            inner.name(),
                            call.offset(),
                            call.arguments().getFirst(),
                            inner.arguments().getFirst()),
                    Map.of());
        }
        return query(call, Map.of());
    }

    private Optional<RexNode> query(Expr.Call call, Map<String, Object> more) {
        return Relevance.queryType(call.name()).map(type -> {
            Map<String, Object> options = options(call);
            options.putAll(more);
            List<Expr> plain = plainArguments(call);
            if (plain.size() > 2 || (Relevance.hasOneField(type) && plain.size() < 2)) {
                throw planner.invalid(call, "[" + call.name() + "] takes fields, a text and options");
            }
            if (!plain.isEmpty()) {
                options.put(type.equals("wildcard") ? "value" : "query", constant(plain.getLast()));
            }
            if (type.equals("wildcard")) {
                options.computeIfPresent(
                        "value",
                        (_, pattern) ->
                                pattern.toString().replaceAll("(?<!\\\\)%", "*").replaceAll("(?<!\\\\)_", "?"));
            }
            if (Relevance.hasOneField(type)) {
                return Relevance.call(planner.plan(asName(plain.getFirst())), type, options);
            }
            options.computeIfPresent(
                    "fields", (_, names) -> List.of(names.toString().split("\\s*,\\s*", -1)));
            if (plain.size() == 2) {
                List<Expr> fields = plain.getFirst() instanceof Expr.Call list ? list.arguments() : plain.subList(0, 1);
                options.put("fields", fields.stream().map(this::constant).toList());
            }
            return Relevance.call(anyColumn(table(call, options)), type, options);
        });
    }

    /**
     * Returns the first table of a join that has all fields of the call, and removes its alias from their names. It is
     * empty without a join.
     */
    private String table(Expr.Call call, Map<String, Object> options) {
        List<Relation.Column> columns = planner.scope().columns();
        List<String> tables = columns.stream()
                .map(Relation.Column::table)
                .filter(table -> !table.isEmpty())
                .distinct()
                .toList();
        if (tables.size() <= 1) {
            return "";
        }
        List<?> fields = (List<?>) options.getOrDefault("fields", List.of());
        for (String table : tables) {
            Set<String> known = columns.stream()
                    .filter(column -> column.table().equals(table))
                    .map(Relation.Column::title)
                    .collect(Collectors.toSet());
            List<String> names = fields.stream()
                    .map(Object::toString)
                    .map(name -> name.startsWith(table + ".") ? name.substring(table.length() + 1) : name)
                    .toList();
            if (!names.isEmpty() && names.stream().allMatch(name -> known.contains(name.split("\\^", 2)[0]))) {
                options.put("fields", names);
                return table;
            }
        }
        throw planner.invalid(call, "in a join, [" + call.name() + "] needs fields of one table, without patterns");
    }

    /** Any column of the table will do, and no command of PPL computes that of the highlights. */
    private RexNode anyColumn(String table) {
        List<Relation.Column> columns = planner.scope().columns();
        return planner.scope()
                .reference(IntStream.range(0, columns.size())
                        .filter(i -> table.isEmpty() || columns.get(i).table().equals(table))
                        .reduce((first, i) -> columns.get(i).name().equals(Highlights.COLUMN) ? i : first)
                        .orElse(0));
    }

    private RexNode highlight(Expr.Call call) {
        Map<String, Object> options = options(call);
        List<Expr> plain = plainArguments(call);
        if (plain.size() != 1 || !Set.of("pre_tags", "post_tags").containsAll(options.keySet())) {
            throw planner.invalid(call, "[highlight] takes a field, pre_tags and post_tags");
        }
        return Relevance.highlight(
                planner.plan(new Expr.Name(List.of(Highlights.COLUMN), call.offset())),
                constant(plain.getFirst()).toString(),
                options.getOrDefault("pre_tags", "<em>").toString(),
                options.getOrDefault("post_tags", "</em>").toString());
    }

    private static boolean isOption(Expr argument) {
        return argument instanceof Expr.Call call && call.name().equals("=");
    }

    private static List<Expr> plainArguments(Expr.Call call) {
        return call.arguments().stream().filter(argument -> !isOption(argument)).toList();
    }

    private Map<String, Object> options(Expr.Call call) {
        Map<String, Object> options = new TreeMap<>();
        call.arguments().stream()
                .filter(RelevanceCalls::isOption)
                .map(option -> ((Expr.Call) option).arguments())
                .forEach(pair -> options.put(
                        constant(pair.getFirst()).toString().toLowerCase(Locale.ROOT), constant(pair.getLast())));
        return options;
    }

    private static Expr asName(Expr field) {
        return field instanceof Expr.Literal(String name, int offset) ? new Expr.Name(List.of(name), offset) : field;
    }

    /** A name stands for its text. */
    private Object constant(Expr expression) {
        Object value = expression instanceof Expr.Name name ? name.toString() : planner.constant(expression);
        return Type.of(value).isTemporal() ? Values.toText(value) : value;
    }
}
