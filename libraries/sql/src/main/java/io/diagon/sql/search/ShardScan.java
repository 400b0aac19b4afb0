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
import java.util.function.ObjIntConsumer;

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
    private final Consumer<Object[]> rowSink;
    private final ObjIntConsumer<ShardColumn[]> columnSink;
    private long rows;

    /**
     * A shard in a point in time.
     *
     * @param index as the user sees it
     * @param pageBytes the size that a page should not exceed
     * @param searcher adds the query of the export to that of the body
     */
    public record Shard(IndexMetadata index, long pageBytes, Function<SearchBody.Builder, Cluster.Page> searcher) {}

    /**
     * @param rowSink gets the values of a hit
     * @param columnSink gets columns, and the number of their first rows that it must take
     */
    public ShardScan(
            Shard shard,
            List<Field> fields,
            long maxRows,
            Consumer<Object[]> rowSink,
            ObjIntConsumer<ShardColumn[]> columnSink) {
        this.shard = shard;
        this.fields = fields;
        this.maxRows = maxRows;
        this.rowSink = rowSink;
        this.columnSink = columnSink;
    }

    /** Returns a query for one of several equal ranges of the documents. */
    public static Query slice(Shard shard, int id, int max) {
        long end = DocRanges.maxDoc(searchColumns(shard, List.of(), DocRanges.query(0, 0), 0));
        return DocRanges.query(end * id / max, end * (id + 1) / max);
    }

    /** Returns the number of rows. */
    public long run(boolean needsSources) {
        if (needsSources || maxRows <= FIRST_HITS || !fields.stream().allMatch(Field::mayComeAsColumn)) {
            readHits(0, Integer.MAX_VALUE);
        } else {
            new DocRanges(
                            (range, maxBytes) -> searchColumns(shard, fields, range, maxBytes),
                            this::emit,
                            this::readHits)
                    .read(Integer.MAX_VALUE, shard.pageBytes());
        }
        return rows;
    }

    private static SearchBody.Builder bodyOf(Query range) {
        return SearchBody.newBuilder().setShard(ShardSearchRequest.newBuilder().setQuery(range));
    }

    private static Cluster.Page searchColumns(Shard shard, List<Field> fields, Query range, long maxBytes) {
        SearchBody.Builder body = bodyOf(range);
        fields.stream()
                .filter(field ->
                        field.twinType().equals("keyword") && field.origin().readsSource())
                .forEach(field -> body.getShardBuilder().addCompleteFields(field.twin()));
        return shard.searcher.apply(
                Search.withTable(body, ColumnPages.tableOf(fields).setMaxBytes(maxBytes)));
    }

    private boolean emit(Table table) {
        ShardColumn[] columns = new ShardColumn[fields.size()];
        Arrays.setAll(
                columns,
                i -> ShardColumn.withUtf8(table.getColumns(i), fields.get(i).encoding()));
        int count = (int) Math.min(table.getRows(), maxRows - rows);
        columnSink.accept(columns, count);
        rows += count;
        return rows < maxRows;
    }

    /** Returns whether more rows are needed. */
    private boolean readHits(long start, long end) {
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
            SearchBody.Builder body = bodyOf(DocRanges.query(from, end)).setFetch(fetch);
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
            page.hits().forEach(hit -> rowSink.accept(values.row(hit)));
            rows += page.hits().size();
            if (page.hits().size() < size) {
                break;
            }
            from = Objects.requireNonNull(page.hits().getLast().sortKey())
                            .getValues(0)
                            .getLongValue()
                    + 1;
            size = DocRanges.scaled(size, shard.pageBytes(), bytes);
        }
        return rows < maxRows;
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
