package io.diagon.sql.ppl;

import io.diagon.settings.QuerySettings;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.JoinInfo;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** The commands that put the rows of two inputs side by side. */
final class Joins {
    static final List<String> TYPES = List.of("inner", "left", "outer", "right", "full", "cross", "semi", "anti");

    private Joins() {}

    /** Reads the rest of words such as {@code left outer join}. */
    static Pipe withType(Pipe pipe, String first) {
        Tokens tokens = pipe.tokens();
        String type = first.equals("left")
                        && (tokens.peek().is("semi") || tokens.peek().is("anti"))
                ? tokens.next().lowerCase()
                : first;
        tokens.accept("outer");
        tokens.expect("join");
        return join(pipe, type);
    }

    static Pipe join(Pipe input, String writtenType) {
        return RowCommands.inOrder(input, left -> read(left, writtenType));
    }

    private static Pipe read(Pipe input, String writtenType) {
        Tokens tokens = input.tokens();
        Options options = input.words().options("type", "overwrite", "max", "left", "right");
        String kind = options.has("type") ? options.choice("type", TYPES) : writtenType;
        JoinRelType type = JoinRelType.valueOf(
                kind.replace("outer", "left").replace("cross", "inner").toUpperCase(Locale.ROOT));
        Expr on = tokens.accept("on") || tokens.accept("where")
                ? input.query().expressions.parse()
                : null;
        List<Expr.Name> fields = on == null ? input.words().fields("as") : new ArrayList<>();
        Pipe dataset = fields.isEmpty() || tokens.peek().is("[")
                ? Sources.dataset(input.query(), input.outer())
                : Sources.aliased(Sources.scan(
                        input.query(), input.outer(), fields.removeLast().toString()));
        Pipe left = Sources.named(
                input, options.has("left") ? options.field("left", "").toString() : "");
        Pipe right = Sources.named(
                dataset, options.has("right") ? options.field("right", "").toString() : "");
        int max = options.count("max", input.setting(QuerySettings.LEGACY_SYNTAX) ? 0 : 1);
        if (on instanceof Expr.Name field && left.find(field.toString()) >= 0 && right.find(field.toString()) >= 0) {
            fields.add(field);
        } else if (on != null || (kind.equals("cross") && fields.isEmpty())) {
            return join(left, right, type, on == null ? input.expression(true) : on, max);
        } else if (fields.isEmpty()) {
            left.visible().stream()
                    .filter(each -> right.find(each.name()) >= 0)
                    .forEach(each -> fields.add(
                            input.words().name(each.name(), input.query().offset())));
        }
        Pipe both = join(
                left,
                right,
                type,
                input.all(fields.stream()
                        .map(field -> equal(left, field, right, field))
                        .toList()),
                max);
        if (!type.projectsRight()) {
            return both;
        }
        int width = left.columns().size();
        IntPredicate isKept = options.flag("overwrite", true)
                ? i -> i >= width || right.find(left.columns().get(i).name()) < 0
                : i -> i < width || left.find(right.columns().get(i - width).name()) < 0;
        return both.with(
                        both.node(),
                        Stream.concat(left.columns().stream(), right.columns().stream())
                                .toList())
                .select(both.positions(_ -> true).filter(isKept));
    }

    private static Expr equal(Pipe left, Expr.Name one, Pipe right, Expr.Name other) {
        return left.call("=", one, left.at(left.columns().size() + FieldNames.position(right, other)));
    }

    /**
     * A right field with the name of a left one gets its alias as a prefix.
     *
     * @param max the matches of a left row; 0: all
     */
    private static Pipe join(Pipe left, Pipe right, JoinRelType type, Expr on, int max) {
        Set<String> taken = left.columns().stream().map(Column::name).collect(Collectors.toCollection(HashSet::new));
        List<Column> columns = new ArrayList<>(left.columns());
        for (Column column : right.columns()) {
            String name = column.name();
            while (!name.isEmpty() && !taken.add(name)) {
                name = name.equals(column.name()) && !column.table().isEmpty()
                        ? column.table().lines().findFirst().orElseThrow() + "." + name
                        : name + "0";
            }
            columns.add(new Column(column.table(), name, column.title(), column.label(), column.isInStar()));
        }
        Pipe pairs = left.with(
                LogicalJoin.create(
                        left.node(), right.node(), List.of(), Expressions.literal(true), Set.of(), JoinRelType.INNER),
                columns);
        if (type == JoinRelType.INNER && max == 0) {
            return pairs.where(on);
        }
        RexNode condition = RexUtil.flatten(RelTypes.REX, pairs.planner().condition(on));
        if (RexUtil.SubQueryFinder.find(condition) != null) {
            throw pairs.planner().invalid(on, "only a plain inner join has a subsearch in its condition");
        }
        int width = left.columns().size();
        if (max > 0 && !JoinInfo.of(left.node(), right.node(), condition).isEqui()) {
            throw pairs.planner().invalid(on, "with [max], a join compares only fields of the same type for equality");
        }
        List<Expr> keys = RelOptUtil.InputFinder.bits(condition).asList().stream()
                .filter(i -> i >= width)
                .map(i -> right.at(i - width))
                .toList();
        Pipe limited = max == 0 ? right : right.firstOfEach(keys, max).select(right.positions(_ -> true));
        return left.with(
                LogicalJoin.create(left.node(), limited.node(), List.of(), condition, Set.of(), type),
                type.projectsRight() ? columns : left.columns());
    }

    static Pipe lookup(Pipe left) {
        Tokens tokens = left.tokens();
        Pipe right = Sources.scan(left.query(), left.outer(), left.words().word("the name of an index"));
        Set<String> keys = new HashSet<>();
        Expr on = left.all(tokens.list(() -> {
            Expr.Name key = left.words().field();
            keys.add(key.toString());
            return equal(left, tokens.accept("as") ? left.words().field() : key, right, key);
        }));
        boolean fillsNulls = tokens.accept("append");
        List<Named> outputs = fillsNulls || tokens.accept("replace") || tokens.accept("output")
                ? tokens.list(() -> {
                    Expr.Name field = left.words().field();
                    return new Named(left.words().alias(field.toString()), right.at(FieldNames.position(right, field)));
                })
                : right.visible().stream()
                        .filter(field -> !keys.contains(field.name()))
                        .toList();
        return merge(
                left,
                join(left, right, JoinRelType.LEFT, on, 0),
                outputs,
                (old, found) -> fillsNulls ? left.call("ifnull", old, found) : found);
    }

    /** The commands in the brackets begin at the source of the pipeline. */
    static Pipe appendcol(Pipe input) {
        boolean overrides = input.words().options("override").flag("override", false);
        Pipe left = input.numbered(List.of());
        Pipe right = input.query()
                .continuation(input.query().source().again())
                .shown()
                .numbered(List.of());
        Expr number = input.at(left.columns().size() + right.columns().size() - 1);
        return merge(
                left,
                join(left, right, JoinRelType.FULL, input.call("=", left.last(), number), 0),
                right.visible(),
                (old, found) -> overrides ? input.call("if", input.call("isnull", number), old, found) : old);
    }

    /**
     * Keeps the left fields and some of the right ones.
     *
     * @param outputs columns of the right input
     * @param conflict gets the left and the right field of one name
     */
    private static Pipe merge(Pipe left, Pipe both, List<Named> outputs, BinaryOperator<Expr> conflict) {
        int width = left.columns().size();
        List<Column> columns = Stream.concat(
                        left.columns().stream(),
                        both.columns().stream().skip(width).map(column -> Pipe.column("", column.label())))
                .toList();
        return both.with(both.node(), columns)
                .set(outputs.stream()
                        .map(output -> {
                            Expr found = both.at(width + ((Expr.Column) output.value()).index());
                            int old = left.find(output.name());
                            return new Named(output.name(), old < 0 ? found : conflict.apply(left.at(old), found));
                        })
                        .toList());
    }
}
