package io.diagon.sql.table;

import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.query.DocListQuery;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Sort;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;

/** Merges the lists of a {@code FIRST} measure into the documents that are first among all shards. It is used once. */
public final class FirstDocuments {
    /** Each page of hits sends its query again. */
    private static final int DOCUMENTS_OF_A_QUERY = 65_536;

    private static final Encoding LONGS = new Encoding(Type.LONG, Encoding.Form.PLAIN, 1);

    private final List<RelFieldCollation> order;
    private final int limit;
    private final Execution execution;

    /** The document in the upper half, and its table in the lower one. */
    private final LongStream.Builder found = LongStream.builder();

    /** @param order over the lists of the measure */
    public FirstDocuments(List<RelFieldCollation> order, int limit, Execution execution) {
        this.order = Stream.concat(order.stream(), Stream.of(Sort.ascending(order.size())))
                .toList();
        this.limit = limit;
        this.execution = execution;
    }

    /** Returns at least one query. Together they match the documents, and each has higher numbers than the last. */
    public List<DocListQuery> merge(TableAggregation.Builder request, Cluster.Page page) {
        List<ShardTables> shards = page.shards(); // in the order of equal hits
        new GroupPage(shards, request, page.memory()).forEachBatch(batch -> {
            page.memory().add(2L * Long.BYTES * add(batch), "first rows");
            return true;
        });
        long[] all = found.build().toArray();
        Arrays.sort(all);
        List<DocListQuery> queries = new ArrayList<>();
        for (int from = 0; from == 0 || from < all.length; from += DOCUMENTS_OF_A_QUERY) {
            DocListQuery.Builder query = DocListQuery.newBuilder();
            shards.forEach(shard -> query.addShards(shard.getShard()));
            Arrays.stream(all, from, Math.min(all.length, from + DOCUMENTS_OF_A_QUERY))
                    .forEach(each -> query.getShardsBuilder((int) each).addDocs((int) (each >>> Integer.SIZE)));
            queries.add(query.build());
        }
        return queries;
    }

    /** Returns the number of documents that it has found. */
    private int add(GroupBatch batch) {
        List<MergedColumn> columns = IntStream.range(0, order.size())
                .mapToObj(i -> batch.page.column(batch.page.keys.length + i))
                .toList();
        MergedColumn documents = columns.getLast();
        GroupLists lists = new GroupLists(batch, documents, batch.groupOfEachRow(), batch.size());
        batch.memory().add(2L * Integer.BYTES * lists.maxSize(), "first rows");
        int[] tables = new int[lists.maxSize()];
        int[] positions = new int[tables.length];
        GroupOrder byKeys = new GroupOrder(
                columns.stream()
                        .map(column -> column.view(row -> tables[row], row -> positions[row], LONGS))
                        .toList(),
                order,
                execution);
        Comparator<Integer> rowOrder = byKeys::compare;
        PriorityQueue<Integer> kept = new PriorityQueue<>(
                rowOrder.thenComparingInt(row -> tables[row]).reversed());
        int count = 0;
        for (int group = 0; group < batch.size(); group++) {
            execution.step();
            lists.forEach(group, (table, from, to, offset) -> {
                for (int position = from, row = offset; position < to; position++, row++) {
                    tables[row] = table;
                    positions[row] = position;
                    kept.add(row);
                    if (kept.size() > limit) {
                        kept.remove();
                    }
                }
            });
            kept.forEach(
                    row -> found.add((documents.of(tables[row]).value(positions[row]) << Integer.SIZE) | tables[row]));
            count += kept.size();
            kept.clear();
        }
        return count;
    }
}
