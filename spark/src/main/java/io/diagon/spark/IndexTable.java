package io.diagon.spark;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** An index, an alias, a data stream or a pattern as a table of Spark. */
final class IndexTable implements SupportsRead, SupportsWrite {
    private final StructType schema;
    private final CaseInsensitiveStringMap properties;

    IndexTable(StructType schema, CaseInsensitiveStringMap properties) {
        this.schema = schema;
        this.properties = properties;
    }

    @Override
    public String name() {
        return Options.parse(properties).index();
    }

    @Override
    @SuppressWarnings("deprecation") // Spark 4.0 has no default for it
    public StructType schema() {
        return schema;
    }

    @Override
    public Set<TableCapability> capabilities() {
        return Set.of(TableCapability.BATCH_READ, TableCapability.BATCH_WRITE);
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap given) {
        return new IndexScanBuilder(optionsWith(given), schema);
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo write) {
        return new IndexWrite(optionsWith(write.options()), write.schema());
    }

    private Options optionsWith(CaseInsensitiveStringMap given) {
        Map<String, String> all = new HashMap<>(properties);
        all.putAll(given);
        return Options.parse(all);
    }
}
