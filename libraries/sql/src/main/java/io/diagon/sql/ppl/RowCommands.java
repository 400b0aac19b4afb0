package io.diagon.sql.ppl;

import io.diagon.sql.plan.Relation;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Tokens;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.rel.logical.LogicalSort;

/** The commands that choose rows and order them. */
final class RowCommands {
    private static final Map<String, String> SORT_TYPES =
            Map.of("str", "tostring", "num", "tonumber", "ip", "ip", "auto", "");

    private RowCommands() {}

    static Pipe where(Pipe pipe) {
        Expr condition = pipe.query().expressions.parse();
        return hasSubsearch(condition) ? inOrder(pipe, rows -> rows.where(condition)) : pipe.where(condition);
    }

    private static boolean hasSubsearch(Expr expression) {
        return expression instanceof Expr.Subquery
                || (expression instanceof Expr.Call call
                        && call.arguments().stream().anyMatch(RowCommands::hasSubsearch));
    }

    /** Keeps sorted rows in their order across a join, whose sides the optimizer may swap. */
    static Pipe inOrder(Pipe pipe, UnaryOperator<Pipe> join) {
        if (!Relation.isSorted(pipe.node(), false)) {
            return join.apply(pipe);
        }
        Pipe joined = join.apply(pipe.numbered(List.of()));
        return joined.sort(joined.at(joined.find("")), false);
    }

    static Pipe regex(Pipe pipe) {
        Expr field = pipe.words().field();
        boolean isNegated = pipe.tokens().accept("!=");
        if (!isNegated) {
            pipe.tokens().expect("=");
        }
        Expr test = pipe.call(
                "regexp_match", field, TextCommands.regex(pipe, pipe.words().string()));
        return pipe.where(isNegated ? pipe.call("not", test) : test);
    }

    static Pipe head(Pipe pipe) {
        int count = pipe.count(10);
        return pipe.head(pipe.tokens().accept("from") ? pipe.query().expressions.count() : 0, count);
    }

    static Pipe sort(Pipe pipe) {
        int count = pipe.count(0);
        Pipe sorted = pipe.sort(pipe.tokens().list(() -> key(pipe)));
        return count == 0 ? sorted : sorted.head(0, count);
    }

    static Expr.Order key(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        boolean isDescending = tokens.accept("-");
        boolean hasSign = isDescending || tokens.accept("+");
        String type = tokens.peek().lowerCase();
        boolean hasType = SORT_TYPES.containsKey(type) && tokens.accept(type, "(");
        Expr key = pipe.words().field();
        if (hasType) {
            tokens.expect(")");
            key = type.equals("auto") ? key : pipe.call(SORT_TYPES.getOrDefault(type, ""), key);
        }
        return Pipe.order(
                key,
                hasSign || tokens.accept("asc") || tokens.accept("a")
                        ? isDescending
                        : tokens.accept("desc") || tokens.accept("d"));
    }

    /**
     * As in OpenSearch, rows without a sort have the order of their time, and rows without a time have no order to
     * reverse.
     */
    static Pipe reverse(Pipe pipe) {
        if (pipe.node() instanceof LogicalSort sort && sort.fetch == null) {
            return pipe.with(
                    Relation.sort(
                            sort.getInput(),
                            sort.getCollation().getFieldCollations().stream()
                                    .map(key -> Pipe.collation(key.getFieldIndex(), !key.direction.isDescending()))
                                    .toList(),
                            0,
                            -1),
                    pipe.columns());
        }
        if (Relation.isSorted(pipe.node(), false)) {
            Pipe numbered = pipe.numbered(List.of());
            return numbered.sort(numbered.last(), true);
        }
        int time = pipe.find(RelativeTimes.FIELD);
        return time < 0 ? pipe : pipe.sort(pipe.at(time), true);
    }

    static Pipe dedup(Pipe input) {
        int count = input.count(1);
        if (count == 0) {
            throw input.query().invalid("[dedup] keeps at least one row");
        }
        List<Expr.Name> fields = input.words().someFields();
        Options options = input.words().options("keepempty", "consecutive");
        Expr present = input.present(fields);
        boolean keepsEmpty = options.flag("keepempty", false);
        Pipe pipe = keepsEmpty ? input : input.where(present);
        List<? extends Expr> partition = fields;
        if (options.flag("consecutive", false)) {
            // The difference of both numbers is constant within a run of equal rows.
            Pipe inAll = pipe.numbered(List.of(present));
            pipe = inAll.numbered(fields);
            partition = Stream.<Expr>concat(
                            fields.stream(), Stream.of(pipe.call("subtract", inAll.last(), pipe.last())))
                    .toList();
        }
        pipe = pipe.numbered(partition);
        Expr isFirst = pipe.call("<=", pipe.last(), count);
        return pipe.where(keepsEmpty ? pipe.call("or", isFirst, pipe.call("not", present)) : isFirst);
    }
}
