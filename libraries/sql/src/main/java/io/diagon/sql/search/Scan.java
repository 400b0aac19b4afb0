package io.diagon.sql.search;

import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortField;
import io.diagon.settings.IndexSettings;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Operator;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Reads the matches of a search as rows: few as hits, many as columns, and as pages of hits if they need a sort or
 * their sources.
 */
public record Scan(Search search, List<Field> columns) implements Operator {
    static final int PAGE = 10_000;

    /** A source may be large. */
    private static final int PAGE_WITH_SOURCES = 1000;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        if (execution.paging() == null && readsColumns()) {
            new ColumnPages(search, columns).run(execution, sink);
        } else {
            readHits(execution, sink);
        }
    }

    void readHits(Execution execution, Predicate<Object[]> sink) {
        Cluster cluster = execution.cluster();
        String indices = search.table().getName();
        SearchBody.Builder body = body();
        Execution.Paging paging = execution.paging();
        if (paging != null) {
            body.getShardBuilder()
                    .setSize(Math.min(paging.size, search.table().limit(IndexSettings.MAX_RESULT_WINDOW)));
            Cluster.Page page = paging.scrollId.isEmpty()
                    ? cluster.search(indices, body.build(), true)
                    : cluster.nextPage(paging.scrollId);
            paging.scrollId = page.scrollId();
            paging.total = page.total();
            emit(page, execution, sink);
            return;
        }
        int size = body.getShard().getSize();
        ShardSearchRequest.Builder shard = body.getShardBuilder();
        if (size < search.limit()) {
            cluster.pin(indices);
            if (shard.getSortCount() == 0) {
                shard.addSortBuilder().setScore(true).setDescending(true);
            }
            shard.addSortBuilder().setShardDoc(true);
        }
        Cluster.Page page = cluster.search(indices, body.build(), false);
        for (long rows = size;
                emit(page, execution, sink)
                        && rows < search.limit()
                        && page.hits().size() == size;
                rows += size) {
            shard.setSize((int) Math.min(size, search.limit() - rows))
                    .clearSearchAfter()
                    .addAllSearchAfter(
                            Objects.requireNonNull(page.hits().getLast().sortKey())
                                    .getValuesList());
            page = cluster.search(indices, body.build(), false);
        }
    }

    private boolean emit(Cluster.Page page, Execution execution, Predicate<Object[]> sink) {
        HitValues values = new HitValues(search.table()::sourceReader, columns);
        for (Cluster.Hit hit : page.hits()) {
            execution.step();
            if (!sink.test(values.row(hit))) {
                return false;
            }
        }
        return true;
    }

    private boolean readsColumns() {
        boolean takesTwins =
                search.limit() == Integer.MAX_VALUE && search.pushdown().hasExpressions();
        return search.pushdown() != Pushdown.NONE
                && search.sort().isEmpty()
                && search.limit() > PAGE_WITH_SOURCES
                && columns.stream()
                        .allMatch(field -> field.mayComeAsColumn()
                                && (takesTwins || field.origin().hasDocValues()))
                && columns.stream().allMatch(search::hasCompleteTwin);
    }

    private boolean reads(String name) {
        return columns.stream().anyMatch(field -> field.name().equals(name));
    }

    private SearchBody.Builder body() {
        boolean hasScores = reads("_score") || search.sort().stream().anyMatch(SortField::getScore);
        SearchBody.Builder body = search.body(hasScores);
        FetchSpec.Builder fetch = HitValues.fetch(columns, search.table().limit(IndexSettings.MAX_DOCVALUE_FIELDS));

        if (reads(Highlights.COLUMN)) {
            fetch.setHighlight(search.table().highlight);
        }
        if (columns.stream().anyMatch(field -> field.origin() == Field.Origin.SOURCE)) {
            fetch.clearSourceFilter();
        }
        int page = Math.min(
                fetch.getSource() && !fetch.hasSourceFilter() ? PAGE_WITH_SOURCES : PAGE,
                search.table().limit(IndexSettings.MAX_RESULT_WINDOW));
        body.getShardBuilder()
                .setSize(Math.min(page, search.limit()))
                .setTrackScores(hasScores)
                .addAllSort(search.sort());
        if (search.sort().isEmpty() && !hasScores) {
            body.getShardBuilder().addSort(SortField.newBuilder().setDoc(true));
        }
        return body.setFetch(fetch);
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        return search.limit() < Integer.MAX_VALUE
                ? this
                : new Scan(search.narrowedTo(columns.get(column), values), columns);
    }

    @Override
    public boolean isPageable() {
        return true;
    }

    @Override
    public Map<String, Object> describe() {
        return search.describe(
                (readsColumns() ? search.body(new ColumnPages(search, columns).table()) : body()).build());
    }
}
