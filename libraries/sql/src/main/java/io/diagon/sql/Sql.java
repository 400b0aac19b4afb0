package io.diagon.sql;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.Streams;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.settings.QuerySettings;
import io.diagon.sql.plan.OperatorPlanner;
import io.diagon.sql.plan.Planning;
import io.diagon.sql.plan.QueryPlanner;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.ppl.Pipelines;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.HeapFallback;
import io.diagon.sql.run.Operator;
import io.diagon.sql.search.Highlights;
import io.diagon.sql.search.Pushdown;
import io.diagon.sql.spill.RowBuffer;
import io.diagon.sql.syntax.Language;
import io.diagon.sql.syntax.QueryText;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.syntax.SqlParser;
import io.diagon.sql.syntax.Statement;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request of SQL or PPL. The first use loads Calcite. All methods block.
 *
 * <p>A mistake in the query is a {@link SearchException} with the place in the text: PARSING for its syntax, and
 * ILLEGAL_ARGUMENT for its meaning.
 */
public record Sql(Request request, Cluster cluster) {
    public Sql {
        RequestScope.current().requireWorker();
    }

    /** Parses, plans and runs a query. {@code SHOW} and {@code DESCRIBE} are answered from the metadata. */
    public Result run() {
        return run(maxRows());
    }

    /** Like {@link #run()}, for a format whose readers would not notice that the result is cut. */
    public Result runWithoutSizeLimit() {
        return run(Integer.MAX_VALUE);
    }

    private Result run(int rowLimit) {
        return switch (parse()) {
            case Statement.ShowTables(String tables) -> Metadata.show(new Execution(cluster, null), tables);
            case Statement.DescribeTables(String tables, String columns) ->
                Metadata.describe(new Execution(cluster, null), tables, columns);
            case Statement.Query(Select select) ->
                bounded(() -> Pushdown.firstAccepted(
                        cluster, pushdown -> run(select, new OperatorPlanner(pushdown), rowLimit)));
        };
    }

    /**
     * Returns the tree of the operators. Those named {@code Scan} and {@code GroupSearch} have the requests of the
     * engine.
     */
    public Map<String, Object> explain() {
        if (!(parse() instanceof Statement.Query(Select select))) {
            throw invalid("only a SELECT has a plan");
        }
        Planning planning = planning();
        OperatorPlanner planner = new OperatorPlanner(Pushdown.explained(cluster));
        return bounded(() ->
                Map.of("root", describe(planner.plan(planning, relation(planning, select, planner), maxRows()))));
    }

    /** Java's regular expressions call themselves for each repetition of a group. */
    private static <T> T bounded(Supplier<T> work) {
        try {
            return work.get();
        } catch (StackOverflowError tooDeep) {
            throw invalid("the query or one of its patterns is too complex");
        }
    }

    private static Map<String, Object> describe(Operator operator) {
        if (operator instanceof HeapFallback fallback) {
            return describe(fallback.input());
        }
        Map<String, Object> node = new LinkedHashMap<>();
        node.put("name", operator.getClass().getSimpleName());
        node.put("description", new TreeMap<>(operator.describe()));
        node.put("children", operator.inputs().stream().map(Sql::describe).toList());
        return node;
    }

    private Relation relation(Planning planning, Select select, OperatorPlanner planner) {
        if (request.language() == Language.SQL) {
            return QueryPlanner.plan(planning, select);
        }

        Tokens tokens = new Tokens(
                planning.text(), Language.PPL, request.parameters(), cluster.setting(QuerySettings.MAX_DEPTH));
        return new Pipelines(planning, tokens, planner).plan();
    }

    private Statement parse() {
        if (request.language() == Language.PPL) {
            return new Statement.Query(new Select.Pipeline(0));
        }
        return SqlParser.parse(new Tokens(
                new QueryText(request.query()),
                Language.SQL,
                request.parameters(),
                cluster.setting(QuerySettings.MAX_DEPTH)));
    }

    private Planning planning() {
        LocalDateTime now = Times.ofMillis(request.nowMillis()).truncatedTo(ChronoUnit.SECONDS);
        return new Planning(
                new QueryText(request.query()),
                cluster,
                request.body().find("filter").orElse(null),
                request.body().find("highlight").map(Highlights::parse).orElse(null),
                now);
    }

    /** One more than a response has, to learn whether it is complete. A request with a cursor gets all rows. */
    private int maxRows() {
        long limit = cluster.setting(QuerySettings.SIZE_LIMIT);
        return request.fetchSize() > 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, limit + 1);
    }

    /** The rows are valid until the response is sent. */
    private static List<Object[]> collect(
            Operator plan, Execution execution, int maxRows, UnaryOperator<Object[]> printable) {
        RowBuffer rows = new RowBuffer(execution.workspace());
        try {
            plan.run(execution, row -> rows.add(printable.apply(row)) && rows.size() < maxRows);
            return rows.asList();
        } catch (SearchException failure) {
            rows.close(); // the query may start again
            throw failure;
        }
    }

    private static @Nullable Object withoutArrays(@Nullable Object value) {
        return switch (value) {
            case List<?> array -> array.isEmpty() ? null : withoutArrays(array.getFirst());
            case Map<?, ?> object -> {
                Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
                object.forEach((name, member) -> copy.put(name, withoutArrays(member)));
                yield copy;
            }
            case null, default -> value;
        };
    }

    private Result run(Select select, OperatorPlanner planner, int rowLimit) {
        Planning planning = planning();
        Relation query = relation(planning, select, planner);
        Operator whole = planner.plan(planning, query, rowLimit);
        // Discover sends fetch_size as the number of the rows that it shows.
        boolean isCut = request.language() == Language.PPL && request.fetchSize() > 0 && !whole.isPageable();
        int maxRows = isCut ? Math.min(request.fetchSize(), Integer.MAX_VALUE - 1) + 1 : rowLimit;
        Operator plan = isCut ? planner.plan(planning, query, maxRows) : whole;
        Execution.Paging paging = request.fetchSize() > 0 && plan.isPageable()
                ? new Execution.Paging(request.fetchSize(), request.scrollId())
                : null;
        if (paging == null && !request.scrollId().isEmpty()) {
            throw invalid("the cursor has ended, because the mappings or the data need another plan");
        }
        if (planning.hasSeveralTables()) {
            planning.pinTables();
        }

        List<Type> types = query.node().getRowType().getFieldList().stream()
                .map(column -> RelTypes.typeOf(column.getType()))
                .toList();
        boolean returnsArrays = cluster.setting(QuerySettings.RETURNS_ARRAYS);
        List<Object[]> rows = collect(plan, new Execution(cluster, paging), maxRows, row -> {
            Object[] cells = new Object[types.size()];
            for (int i = 0; i < cells.length; i++) {
                boolean keepsArrays =
                        returnsArrays || query.columns().get(i).label().equals("array");
                cells[i] = Values.printable(keepsArrays ? row[i] : withoutArrays(row[i]), types.get(i));
            }
            return cells;
        });
        List<Result.Column> columns = Streams.zip(
                        query.columns().stream(),
                        types.stream(),
                        (column, type) -> new Result.Column(
                                column.title(),
                                column.name().equals(column.title()) ? "" : column.name(),
                                column.label(),
                                type))
                .toList();
        if (paging == null) {
            List<Object[]> shown = rows.subList(0, Math.min(rows.size(), maxRows - 1));
            return new Result(columns, shown, shown.size(), "", shown.size() < rows.size());
        }
        long returned = request.returned() + rows.size();
        boolean isLast = rows.isEmpty() || returned >= paging.total;
        if (isLast) {
            cluster.closeScroll(paging.scrollId);
        }
        return new Result(columns, rows, paging.total, isLast ? "" : request.cursor(paging.scrollId, returned), false);
    }
}
