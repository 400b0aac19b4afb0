package io.diagon.spark;

import java.util.Map;
import org.apache.spark.sql.connector.catalog.SessionConfigSupport;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** The format {@code diagon}. The session's settings {@code spark.datasource.diagon.*} are defaults of its options. */
public final class DiagonSource implements DataSourceRegister, SessionConfigSupport {
    @Override
    public String shortName() {
        return "diagon";
    }

    @Override
    public String keyPrefix() {
        return shortName();
    }

    /** A write brings its own schema, so its index need not exist. */
    @Override
    public boolean supportsExternalMetadata() {
        return true;
    }

    @Override
    public StructType inferSchema(CaseInsensitiveStringMap given) {
        Options options = Options.parse(given);
        StructType schema = new StructType();
        for (Column column : ExportRequest.ofIndex(options).readColumns()) {
            schema = schema.add(column.name(), column.type());
        }
        return schema;
    }

    @Override
    public Table getTable(StructType schema, Transform[] partitioning, Map<String, String> properties) {
        return new IndexTable(schema, new CaseInsensitiveStringMap(properties));
    }
}
