package io.diagon.spark;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.StructType;

/**
 * Reads a point in time with one partition for each slice. It is its own factory of readers, so each RDD of the scan
 * keeps the {@link PointInTime} open.
 */
record IndexScan(Options options, PointInTime pointInTime, StructType readSchema, JsonNode query, int limit)
        implements Scan, Batch, PartitionReaderFactory {
    static final int NO_LIMIT = -1;

    /** Each request names all shards, so the work of more slices would grow with their square. */
    private static final int MAX_SLICES = 1024;

    private record Slice(int id, int max) implements InputPartition {}

    @Override
    public String description() {
        return "query: " + query + (limit == NO_LIMIT ? "" : ", limit: " + limit);
    }

    @Override
    public Batch toBatch() {
        return this;
    }

    @Override
    public InputPartition[] planInputPartitions() {
        int slices = options.slices() > 0 ? options.slices() : Math.min(pointInTime.shards(), MAX_SLICES);
        return IntStream.range(0, slices).mapToObj(id -> new Slice(id, slices)).toArray(InputPartition[]::new);
    }

    @Override
    public PartitionReaderFactory createReaderFactory() {
        return this;
    }

    @Override
    public PartitionReader<InternalRow> createReader(InputPartition partition) {
        ExportRequest request =
                ExportRequest.of(options, pointInTime, readSchema).with("query", query);
        if (((Slice) partition).max() > 1) {
            request = request.with("slice", partition);
        }
        return new SliceReader(limit == NO_LIMIT ? request : request.with("size", limit));
    }
}
