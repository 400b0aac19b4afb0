package io.diagon.sql.ppl;

import io.diagon.error.SearchException;
import io.diagon.sql.plan.OperatorPlanner;
import io.diagon.sql.plan.Planning;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.plan.Scope;
import io.diagon.sql.plan.Trimmer;
import io.diagon.sql.run.Execution;
import io.diagon.sql.search.Highlights;
import io.diagon.sql.syntax.ExpressionParser;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans one query of PPL with its subsearches. One thread uses it once. */
public final class Pipelines {
    private static final Map<String, UnaryOperator<Pipe>> COMMANDS = Map.ofEntries(
            Map.entry("search", Sources::search),
            Map.entry("where", RowCommands::where),
            Map.entry("regex", RowCommands::regex),
            Map.entry("sort", RowCommands::sort),
            Map.entry("head", RowCommands::head),
            Map.entry("reverse", RowCommands::reverse),
            Map.entry("dedup", RowCommands::dedup),
            Map.entry("fields", FieldCommands::fields),
            Map.entry("table", FieldCommands::fields),
            Map.entry("rename", FieldCommands::rename),
            Map.entry("eval", FieldCommands::eval),
            Map.entry("fieldformat", FieldCommands::fieldformat),
            Map.entry("fillnull", FieldCommands::fillnull),
            Map.entry("convert", FieldCommands::convert),
            Map.entry("foreach", Foreach::plan),
            Map.entry("stats", Statistics::stats),
            Map.entry("eventstats", Statistics::eventstats),
            Map.entry("streamstats", Statistics::streamstats),
            Map.entry("trendline", Statistics::trendline),
            Map.entry("top", pipe -> Statistics.frequent(pipe, true)),
            Map.entry("rare", pipe -> Statistics.frequent(pipe, false)),
            Map.entry("bin", Bins::plan),
            Map.entry("chart", Charts::chart),
            Map.entry("timechart", Charts::timechart),
            Map.entry("timewrap", Pivots::timewrap),
            Map.entry("transpose", Pivots::transpose),
            Map.entry("parse", TextCommands::parse),
            Map.entry("rex", TextCommands::rex),
            Map.entry("grok", TextCommands::grok),
            Map.entry("spath", TextCommands::spath),
            Map.entry("replace", TextCommands::replace),
            Map.entry("patterns", LogPatterns::plan),
            Map.entry("expand", ArrayCommands::expand),
            Map.entry("mvexpand", ArrayCommands::expand),
            Map.entry("mvcombine", ArrayCommands::mvcombine),
            Map.entry("nomv", ArrayCommands::nomv),
            Map.entry("flatten", ArrayCommands::flatten),
            Map.entry("join", pipe -> Joins.join(pipe, "inner")),
            Map.entry("lookup", Joins::lookup),
            Map.entry("appendcol", Joins::appendcol),
            Map.entry("append", Unions::append),
            Map.entry("appendpipe", Unions::appendpipe),
            Map.entry("union", pipe -> Unions.union(pipe.query(), pipe.outer(), List.of(pipe))),
            Map.entry("addtotals", pipe -> Unions.totals(pipe, true)),
            Map.entry("addcoltotals", pipe -> Unions.totals(pipe, false)));
    private static final Set<String> REFUSED = Set.of("ml", "ad", "kmeans", "graphlookup");
    private static final Map<String, String> TYPE_NAMES = Map.of(
            "keyword",
            "string",
            "text",
            "string",
            "wildcard",
            "string",
            "long",
            "bigint",
            "integer",
            "int",
            "short",
            "smallint",
            "byte",
            "tinyint",
            "scaled_float",
            "double",
            "object",
            "struct",
            "nested",
            "array");
    /** Bounds the depth of the plan. */
    private static final int MAX_NODES = 500;

    final Planning planning;
    final Tokens tokens;
    final Words words;
    final ExpressionParser expressions;
    final Execution execution;

    private final OperatorPlanner operators;
    /** The first command of each pipeline that is being read. */
    private final Deque<Pipe> sources = new ArrayDeque<>();

    private int commandOffset;
    private int nodes;

    /** @param operators runs the commands before one whose plan depends on their rows */
    public Pipelines(Planning planning, Tokens tokens, OperatorPlanner operators) {
        this.planning = planning;
        this.tokens = tokens;
        this.operators = operators;
        this.execution = planning.execution();
        this.words = new Words(tokens, planning);
        this.expressions = new ExpressionParser(tokens, () -> new Select.Pipeline(tokens.skipBrackets()));
        planning.use(new PplDialect(new Lambdas()));
    }

    /** @throws SearchException PARSING or ILLEGAL_ARGUMENT, with the place in the text */
    public Relation plan() {
        if (tokens.accept("explain")
                && Stream.of("standard", "simple", "extended").anyMatch(tokens.peek()::is)) {
            tokens.next();
        }
        Pipe result = pipeline(null);
        int highlights = planning.showsHighlights() ? result.find(Highlights.COLUMN) : -1;
        result = result.select(IntStream.concat(
                        result.positions(Column::isInStar),
                        IntStream.of(highlights).filter(i -> i >= 0))
                .distinct());
        tokens.accept(";");
        if (tokens.peek().kind() != Token.Kind.END) {
            throw tokens.expected("| or the end of the query");
        }
        return new Relation(
                Trimmer.trim(planning, result.node()),
                result.columns().stream()
                        .map(column -> Pipe.column(column.name(), typeName(column.label())))
                        .toList());
    }

    static String typeName(String label) {
        return TYPE_NAMES.getOrDefault(label, label);
    }

    private Pipe pipeline(@Nullable Scope outer) {
        tokens.accept("|");
        commandOffset = tokens.peek().start();
        sources.push(Sources.first(this, outer));
        Pipe result = commands(source());
        sources.pop();
        return result;
    }

    Pipe source() {
        return sources.getFirst();
    }

    private Pipe commands(Pipe input) {
        Pipe pipe = input;
        while (tokens.accept("|")) {
            pipe = command(pipe);
        }
        return pipe;
    }

    private Pipe command(Pipe input) {
        tokens.descend();
        commandOffset = tokens.peek().start();
        if (tokens.peek().kind() != Token.Kind.WORD) {
            throw tokens.expected("a command");
        }
        String name = tokens.next().lowerCase();
        UnaryOperator<Pipe> command =
                Joins.TYPES.contains(name) ? pipe -> Joins.withType(pipe, name) : COMMANDS.get(name);
        if (command == null) {
            throw REFUSED.contains(name)
                    ? invalid("the command [" + name + "] is not supported")
                    : planning.unknown("command", name, COMMANDS.keySet(), commandOffset);
        }
        return command.apply(input).keep(column -> !column.name().isEmpty());
    }

    /** Reads a pipeline in brackets. */
    Pipe subsearch(@Nullable Scope outer) {
        return bracketed(() -> pipeline(outer));
    }

    /** Reads commands in brackets. */
    Pipe continuation(Pipe input) {
        return bracketed(() -> commands(words.isAtEnd() ? input : command(input)));
    }

    <T> T bracketed(Supplier<T> content) {
        int outerOffset = commandOffset;
        tokens.expect("[");
        T result = tokens.nested(content);
        tokens.expect("]");
        commandOffset = outerOffset;
        return result;
    }

    Relation subquery(Select select, Scope outer) {
        Pipe result = tokens.reread(
                        ((Select.Pipeline) select).position(), UnaryOperator.identity(), () -> subsearch(outer))
                .shown();
        return new Relation(result.node(), result.columns());
    }

    /** Runs a part of the query now, and gives the sink the columns of a response. */
    void read(Pipe pipe, Consumer<Object[]> sink) {
        Pipe shown = pipe.shown();
        planning.pinTables();
        operators
                .plan(planning, new Relation(Trimmer.trim(planning, shown.node()), shown.columns()), Integer.MAX_VALUE)
                .run(execution, row -> {
                    sink.accept(row);
                    return true;
                });
    }

    List<Object[]> rows(Pipe pipe) {
        List<Object[]> rows = new ArrayList<>();
        read(pipe, row -> rows.add(execution.keep(row, "plan")));
        return rows;
    }

    void countNode() {
        execution.step();
        if (++nodes > MAX_NODES) {
            throw invalid("a plan has at most [" + MAX_NODES + "] steps");
        }
    }

    /** The steps so far. Calcite compares functions by their names, so one with a state has this number in its name. */
    int steps() {
        return nodes;
    }

    /** That of the current command in the text. */
    int offset() {
        return commandOffset;
    }

    SearchException invalid(String reason) {
        return planning.text().invalid(commandOffset, reason);
    }
}
