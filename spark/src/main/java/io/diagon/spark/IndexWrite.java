package io.diagon.spark;

import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Writes rows so that each attempt of a task gives a row the same id, and no attempt doubles it.
 *
 * <p>Without a column of ids, an id is the write, the partition and the position of the row. A shuffle may repeat the
 * rows of a partition in another order, so Spark must sort them first. A hash of the row would need the same sort to
 * count equal rows, and would double a row whose sum differs in its last digit.
 */
final class IndexWrite implements WriteBuilder, RequiresDistributionAndOrdering {
    private final Options options;
    private final StructType schema;

    IndexWrite(Options options, StructType schema) {
        this.options = options;
        this.schema = schema;
    }

    @Override
    public Write build() {
        return this;
    }

    @Override
    public Distribution requiredDistribution() {
        return Distributions.unspecified();
    }

    @Override
    public SortOrder[] requiredOrdering() {
        return new BulkLines(options, schema).hasIds()
                ? new SortOrder[0]
                : Stream.of(schema.fields()).map(IndexWrite::sortBy).toArray(SortOrder[]::new);
    }

    private static SortOrder sortBy(StructField field) {
        if (field.dataType().existsRecursively(IndexWrite::lacksTotalOrder)) {
            throw new IllegalArgumentException(
                    "a column with maps or a collation needs the option [id] [" + field.name() + "]");
        }
        return Expressions.sort(
                Expressions.column("`" + field.name().replace("`", "``") + "`"), SortDirection.ASCENDING);
    }

    private static boolean lacksTotalOrder(DataType type) {
        return type instanceof MapType || (type instanceof StringType && !type.equals(DataTypes.StringType));
    }

    @Override
    public BatchWrite toBatch() {
        return new Job(options, schema, UUID.randomUUID());
    }

    private record Job(Options options, StructType schema, UUID id) implements BatchWrite, DataWriterFactory {
        @Override
        public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo write) {
            return this;
        }

        @Override
        public DataWriter<InternalRow> createWriter(int partition, long attempt) {
            return new BulkWriter(options, new BulkLines(options, schema), id + "-" + partition + "-");
        }

        /** Several attempts may finish. With a coordinator, the loss of the chosen one would fail the job. */
        @Override
        public boolean useCommitCoordinator() {
            return false;
        }

        @Override
        public void commit(WriterCommitMessage[] messages) {
            if (options.refreshes()) {
                Client client = new Client(options);
                client.retry(() -> client.call("POST", options.path("_refresh?ignore_unavailable=true"), ""));
            }
        }

        /** An index has no transactions, so the documents of a failed job stay. */
        @Override
        public void abort(WriterCommitMessage[] messages) {}
    }
}
