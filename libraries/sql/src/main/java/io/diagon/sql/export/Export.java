package io.diagon.sql.export;

import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.sql.search.Field;
import io.diagon.sql.search.ShardScan;
import io.diagon.sql.table.ShardColumn;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Streams the matches of shards as rows, one shard after the other. It serves one request, on one thread. */
public final class Export {
    private final ExportFormat format;
    private final List<Column> columns;
    private final long limit;
    private final MemoryAccount memory;

    /**
     * @param body has the members {@code fields}, {@code arrays} and {@code size}
     * @param indices of all slices, as the user sees them
     * @param isMasked whether an index shows hashes of texts to the user, which no query finds
     */
    public Export(
            ExportFormat format,
            Json body,
            Collection<IndexMetadata> indices,
            Predicate<IndexMetadata> isMasked,
            MemoryAccount memory) {
        RequestScope.current().requireWorker();
        this.format = format;
        this.memory = memory;
        limit = body.find("size").map(Json::asLong).orElse(Long.MAX_VALUE);
        if (limit < 0) {
            throw SearchException.invalid("[size] cannot be negative [" + limit + "]");
        }
        columns = new Columns(indices, indices.stream().anyMatch(isMasked))
                .select(
                        body.find("fields")
                                .map(Json::asTexts)
                                .orElse(format == ExportFormat.ARROW ? List.of("*") : IndexFields.METADATA),
                        body.find("arrays").map(Json::asTexts).orElse(List.of()));
    }

    /** The most rows that the request wants. */
    public long limit() {
        return limit;
    }

    /** @param count of the matches, up to the {@link #limit}. The stream fails unless it has as many rows */
    public void send(List<ShardScan.Shard> shards, long count, RecordStream.Sink sink) {
        format.send(
                columns,
                count,
                writer -> {
                    long rows = 0;
                    for (int i = 0; i < shards.size() && count > 0 && rows < limit; i++) {
                        rows += write(shards.get(i), limit - rows, writer);
                    }
                    if (rows != count) {
                        throw SearchException.invalid("the matches of the query have changed during the export, from ["
                                + count + "] to [" + rows + "]");
                    }
                },
                sink,
                memory);
    }

    private long write(ShardScan.Shard shard, long maxRows, RowWriter writer) {
        IndexFields index = new IndexFields(shard.index());
        @Nullable Object[] row = new Object[columns.size()];
        ShardColumn[] sources = new ShardColumn[row.length];
        List<Field> fields = new ArrayList<>();
        int[] positions = new int[row.length];
        for (int i = 0; i < row.length; i++) {
            String name = columns.get(i).name();
            Field field =
                    IndexFields.METADATA.contains(name) ? Field.ofHit(name, Type.KEYWORD) : index.byName.get(name);
            if (field == null || name.equals(IndexFields.INDEX)) {
                sources[i] = ShardColumn.constant(
                        field == null ? null : shard.index().getName());
                row[i] = columns.get(i).cast(sources[i], 0);
            } else {
                positions[fields.size()] = i;
                fields.add(field);
            }
        }
        Consumer<Object[]> rowSink = values -> {
            for (int i = 0; i < values.length; i++) {
                row[positions[i]] = columns.get(positions[i])
                        .cast(Values.printable(values[i], fields.get(i).type()));
            }
            writer.write(row);
        };
        ObjIntConsumer<ShardColumn[]> columnSink = (read, count) -> {
            for (int i = 0; i < read.length; i++) {
                sources[positions[i]] = read[i];
            }
            writer.write(sources, count);
        };
        return new ShardScan(shard, fields, maxRows, rowSink, columnSink)
                .run(fields.stream().anyMatch(index::mayBeMappedLate));
    }
}
