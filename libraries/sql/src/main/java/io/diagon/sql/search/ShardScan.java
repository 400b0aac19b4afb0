package io.diagon.sql.search;

import com.google.common.primitives.Longs;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.settings.IndexSettings;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.table.ShardColumn;
import io.diagon.sql.value.Type;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the matches of one shard for an export, in the order of their documents. Unlike a {@link Scan}, it never starts
 * again, and it bounds pages of hits by their bytes. A range of documents comes as columns, or as hits if the shard
 * refuses. Not thread-safe.
 */
public final class ShardScan {
    private static final int FIRST_HITS = 100;

    /** Of the heap of a source that is read into maps, lists and a row. */
    private static final int PARSED_FACTOR = 16;

    private final Shard shard;
    private final List<Field> fields;
    private final long maxRows;
    private final Consumer<Object[]> sink;
    private long rows;

    /**
     * A shard in a point in time.
     *
     * @param index as the user sees it
     * @param pageBytes the size that a page should not exceed
     * @param searcher adds the query of the export to that of the body
     */
    public record Shard(IndexMetadata index, long pageBytes, Function<SearchBody.Builder, Cluster.Page> searcher) {}

    /** @param sink gets values of SQL, but a text may be UTF-8 in a {@link ByteString}. It must not keep the array */
    public ShardScan(Shard shard, List<Field> fields, long maxRows, Consumer<Object[]> sink) {
        this.shard = shard;
        this.fields = fields;
        this.maxRows = maxRows;
        this.sink = sink;
    }

    /** Returns a query for one of several equal ranges of the documents. */
    public static Query slice(Shard shard, int id, int max) {
        long end =
                ColumnPages.maxDoc(shard.searcher.apply(Search.withTable(range(0, 0), ColumnPages.tableOf(List.of()))));
        return ColumnPages.docRange(end * id / max, end * (id + 1) / max);
    }

    /** Returns the number of rows. */
    public long run(boolean needsSources) {
        if (needsSources || maxRows <= FIRST_HITS || !fields.stream().allMatch(Field::mayComeAsColumn)) {
            readHits(0, Integer.MAX_VALUE);
        } else {
            readColumns();
        }
        return rows;
    }

    private static SearchBody.Builder range(long from, long to) {
        return SearchBody.newBuilder()
                .setShard(ShardSearchRequest.newBuilder().setQuery(ColumnPages.docRange(from, to)));
    }

    private void readColumns() {
        long end = Integer.MAX_VALUE;
        long width = end;
        for (long from = 0; from < end && rows < maxRows; ) {
            Cluster.Page page = tryColumns(range(from, from + width), width == 1 ? 0 : shard.pageBytes());
            if (page == null) {
                readHits(from, from + width);
                from += width;
                width *= 2; // arrays are seldom alone
                continue;
            }
            end = ColumnPages.maxDoc(page);
            width = Math.min(width, end - from);
            if (page.maxBytes() == 0 || page.shards().getFirst().getTablesCount() > 0) {
                page.shards().forEach(part -> part.getTablesList().forEach(this::emit));
                from += width;
            }
            width = ColumnPages.scaled(width, shard.pageBytes(), page.maxBytes());
        }
    }

    private Cluster.@Nullable Page tryColumns(SearchBody.Builder body, long maxBytes) {
        fields.stream()
                .filter(field ->
                        field.twinType().equals("keyword") && field.origin().readsSource())
                .forEach(field -> body.getShardBuilder().addCompleteFields(field.twin()));
        try {
            return shard.searcher.apply(
                    Search.withTable(body, ColumnPages.tableOf(fields).setMaxBytes(maxBytes)));
        } catch (SearchException failure) {
            Pushdown.rethrowUnlessRefusal(failure);
            return null;
        }
    }

    private void emit(Table table) {
        ShardColumn[] columns = new ShardColumn[fields.size()];
        Arrays.setAll(
                columns,
                i -> ShardColumn.withUtf8(table.getColumns(i), fields.get(i).encoding()));
        Object[] row = new Object[columns.length];
        for (int position = 0; position < table.getRows() && rows < maxRows; position++, rows++) {
            for (int i = 0; i < row.length; i++) {
                row[i] = columns[i].get(position);
            }
            sink.accept(row);
        }
    }

    private void readHits(long start, long end) {
        Map<String, String> settings = shard.index().getSettingsMap();
        FetchSpec.Builder fetch = HitValues.fetch(fields, IndexSettings.MAX_DOCVALUE_FIELDS.in(settings));
        if (fields.stream()
                .anyMatch(field -> field.type() == Type.STRUCT || field.name().equals("_source"))) {
            fetch.setSource(true).clearSourceFilter();
        }
        HitValues values = new HitValues(_ -> SourceReader.of(shard.index().getMapping()), fields);
        long size = FIRST_HITS;
        for (long from = start; rows < maxRows; ) {
            size = Longs.min(size, maxRows - rows, Scan.PAGE, IndexSettings.MAX_RESULT_WINDOW.in(settings));
            SearchBody.Builder body = range(from, end).setFetch(fetch);
            body.getShardBuilder().setSize((int) size).addSortBuilder().setDoc(true);
            Cluster.Page page;
            long bytes;
            try {
                page = shard.searcher.apply(body);
                bytes = reserve(page);
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.CIRCUIT_BREAKING || size == 1) {
                    throw failure;
                }
                size = Math.ceilDiv(size, 8); // these documents may be much larger than those before
                continue;
            }
            page.hits().forEach(hit -> sink.accept(values.row(hit)));
            rows += page.hits().size();
            if (page.hits().size() < size) {
                return;
            }
            from = Objects.requireNonNull(page.hits().getLast().sortKey())
                            .getValues(0)
                            .getLongValue()
                    + 1;
            size = ColumnPages.scaled(size, shard.pageBytes(), bytes);
        }
    }

    /** Returns the bytes of the hits. */
    private long reserve(Cluster.Page page) {
        LongSummaryStatistics bytes = page.hits().stream()
                .mapToLong(hit -> hit.document().getSerializedSize())
                .summaryStatistics();
        boolean parses = fields.stream().anyMatch(field -> field.origin() != Field.Origin.HIT);
        page.memory().add(bytes.getSum() + (parses ? PARSED_FACTOR : 2) * Math.max(0, bytes.getMax()), "hits");

        return bytes.getSum();
    }
}
