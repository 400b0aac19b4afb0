package io.diagon.sql.plan;

import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.Highlight;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.search.Highlights;
import io.diagon.sql.search.IndexTable;
import io.diagon.sql.syntax.QueryText;
import io.diagon.sql.value.RelTypes;
import java.time.LocalDateTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.hep.HepPlanner;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.rel.logical.LogicalTableScan;
import org.jspecify.annotations.Nullable;

/** What all parts of one query share while it is planned. One thread uses it. */
public final class Planning {

    private final QueryText text;
    private final Cluster cluster;
    private final @Nullable Json filter;
    private final @Nullable Highlight highlight;
    private final LocalDateTime now;
    private final Execution execution;
    private final RelOptCluster calcite =
            RelOptCluster.create(new HepPlanner(HepProgram.builder().build()), RelTypes.REX);
    private final Map<String, IndexTable> tables = new HashMap<>();
    final JoinEstimates joinEstimates = new JoinEstimates();

    private int scans;

    private Dialect dialect = Dialect.SQL;
    private boolean needsTrimming;
    private boolean hasSubqueries;

    /**
     * @param filter a query of the DSL for all tables; null: none
     * @param highlight for the column {@code _highlight} of PPL; null: a response has no such column
     */
    public Planning(
            QueryText text, Cluster cluster, @Nullable Json filter, @Nullable Highlight highlight, LocalDateTime now) {
        this.highlight = highlight;
        this.text = text;
        this.cluster = cluster;
        this.filter = filter;
        this.now = now;
        this.execution = new Execution(cluster, null);
        calcite.setMetadataQuerySupplier(() -> new Estimates(joinEstimates));
    }

    /** The text of the query, for errors with a line and a column. */
    public QueryText text() {
        return text;
    }

    /** The Calcite context that all nodes of this plan share. It is not the search cluster. */
    public RelOptCluster calcite() {
        return calcite;
    }

    /** The current time for date functions. It is the same for the whole query. */
    public LocalDateTime now() {
        return now;
    }

    /** A row of constants counts as a table, and so does a plan that runs once more. */
    public void countTable() {
        execution.step();
        scans++;
    }

    void countSubquery() {
        hasSubqueries = true;
    }

    Stream<IndexTable> resolvedTables() {
        return tables.values().stream();
    }

    boolean hasSubqueries() {
        return hasSubqueries;
    }

    /** Whether {@link #countTable} has run more than once so far. Two scans of one index count as two tables. */
    public boolean hasSeveralTables() {
        return scans > 1;
    }

    /** Plans a scan of all fields. Each index expression is resolved once. */
    public Relation scan(String indices) {
        countTable();
        IndexTable table = tables.computeIfAbsent(
                indices,
                _ -> IndexTable.of(cluster, indices, filter, highlight == null ? Highlights.OF_FUNCTION : highlight));
        return new Relation(
                LogicalTableScan.create(calcite, table, List.of()),
                table.fields().stream()
                        .map(field -> new Relation.Column(
                                indices, field.name(), field.name(), field.label(), field.isInStar()))
                        .toList());
    }

    /** Lets all later searches read the tables so far at one point in time. */
    public void pinTables() {
        tables.keySet().forEach(cluster::pin);
    }

    /** Creates an ILLEGAL_ARGUMENT error that suggests a similar known name, if there is one. */
    public SearchException unknown(String kind, String name, Collection<String> known, int offset) {
        String hint = known.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .map(meant -> ClosestName.hint(meant, List.of(meant)))
                .orElseGet(() -> ClosestName.hint(name, known));
        return text.invalid(offset, "unknown " + kind + " [" + name + "]" + hint);
    }

    /** Whether a PPL response has the column {@code _highlight}. */
    public boolean showsHighlights() {
        return highlight != null;
    }

    /** The limits of the planner, and of the rows that it reads. */
    public Execution execution() {
        return execution;
    }

    Dialect dialect() {
        return dialect;
    }

    /** Sets the dialect of all calls that are planned from now on. The default is SQL. */
    public void use(Dialect other) {
        dialect = other;
    }

    /** Called for a node that would else make a search read all fields. */
    void markForTrimming() {
        needsTrimming = true;
    }

    boolean needsTrimming() {
        return needsTrimming;
    }
}
