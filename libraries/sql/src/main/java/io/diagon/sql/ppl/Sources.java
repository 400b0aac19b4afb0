package io.diagon.sql.ppl;

import com.google.common.collect.ImmutableList;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.plan.ColumnCatalog;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.plan.Scope;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** The commands that begin a pipeline. */
final class Sources {
    private Sources() {}

    static Pipe first(Pipelines query, @Nullable Scope outer) {
        Tokens tokens = query.tokens;
        if (tokens.accept("describe")) {
            return describe(query);
        } else if (tokens.accept("show", "datasources")) {
            throw query.invalid("external data sources are not supported");
        } else if (tokens.accept("union")) {
            return Unions.union(query, outer, List.of());
        } else if (tokens.accept("multisearch")) {
            Pipe all = Unions.union(query, outer, List.of());
            int time = all.find(RelativeTimes.FIELD);
            return time < 0 ? all : all.sort(all.at(time), true);
        }
        tokens.accept("search");
        Function<Pipe, Expr> before = new SearchTerms(query, true).parse();
        if (!tokens.accept("source", "=") && !tokens.accept("index", "=")) {
            throw tokens.expected("source=");
        }
        Pipe source = tokens.peek().is("[") ? dataset(query, outer) : aliased(scan(query, outer, indices(query)));
        return search(source.where(before.apply(source)));
    }

    static Pipe search(Pipe pipe) {
        return pipe.where(new SearchTerms(pipe.query(), false).parse().apply(pipe));
    }

    private static String indices(Pipelines query) {
        String indices = String.join(",", query.tokens.list(() -> query.words.word("the name of an index")));
        if (query.tokens.peek().is("(")
                && query.tokens.peek().start() == query.tokens.peek(-1).end()) {
            throw query.invalid("external data sources are not supported [" + indices + "]");
        }
        return indices;
    }

    /** Reads an index or a subsearch, with its alias. */
    static Pipe dataset(Pipelines query, @Nullable Scope outer) {
        return aliased(
                query.tokens.peek().is("[")
                        ? query.subsearch(outer)
                        : scan(query, outer, query.words.word("an index or a subsearch")));
    }

    static Pipe scan(Pipelines query, @Nullable Scope outer, String indices) {
        Relation table = query.planning.scan(indices);
        return new Pipe(query, table.node(), table.columns(), outer);
    }

    static Pipe aliased(Pipe pipe) {
        return named(pipe, pipe.words().alias(""));
    }

    /** Adds an alias, unless it is empty. A column that a join has renamed keeps only its own ones. */
    static Pipe named(Pipe pipe, String alias) {
        Map<String, String> aliases = new HashMap<>();
        return alias.isEmpty()
                ? pipe
                : pipe.with(
                        pipe.node(),
                        pipe.columns().stream()
                                .map(column -> column.name().equals(column.title())
                                        ? new Column(
                                                aliases.computeIfAbsent(column.table(), old -> alias + "\n" + old),
                                                column.name(),
                                                column.title(),
                                                column.label(),
                                                column.isInStar())
                                        : column)
                                .toList());
    }

    private static Pipe describe(Pipelines query) {
        Cluster cluster = query.execution.cluster();
        List<String> names = List.of(ColumnCatalog.COLUMNS.split(" ", -1));
        return constants(
                query,
                names,
                Collections.nCopies(names.size(), Type.KEYWORD),
                cluster.resolve(indices(query)).stream()
                        .flatMap(index -> ColumnCatalog.of(
                                cluster.state(),
                                index.getName(),
                                List.of(index),
                                field -> Pipelines.typeName(field.label())))
                        .map(cells -> names.stream().map(cells::get).toArray()));
    }

    /**
     * Calcite gets only the numbers of the rows. It would search a table of literals for sorted columns, which takes
     * minutes for a wide one.
     */
    static Pipe constants(Pipelines query, List<String> names, List<Type> types, Stream<Object[]> source) {
        query.planning.countTable();
        List<Object[]> rows =
                source.map(row -> query.planning.execution().keep(row, "plan")).toList();
        RelNode numbers = LogicalValues.create(
                query.planning.calcite(),
                RelTypes.FACTORY.createStructType(List.of(RelTypes.of(Type.INTEGER)), List.of("row")),
                IntStream.range(0, rows.size())
                        .mapToObj(i -> ImmutableList.of((RexLiteral) Expressions.literal((long) i)))
                        .collect(ImmutableList.toImmutableList()));
        List<RexNode> cells = IntStream.range(0, names.size())
                .mapToObj(i -> Scalar.internal(
                                "column " + i + " of rows " + query.steps(),
                                types.get(i),
                                call -> rows.get((int) Values.toLong(call.get(0)))[i])
                        .of(RelTypes.REX.identityProjects(numbers.getRowType())))
                .toList();
        return new Pipe(
                query,
                Relation.project(numbers, cells, Set.of()),
                IntStream.range(0, names.size())
                        .mapToObj(i -> Pipe.column(names.get(i), types.get(i).toString()))
                        .toList(),
                null);
    }
}
