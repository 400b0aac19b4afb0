package io.diagon.coordinator.core.write;

import static io.diagon.error.SearchException.invalid;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteOperation;

/**
 * Checks writes to data streams and their backing indices. A data stream only gets new documents. The shards check
 * their timestamps. Unlike in OpenSearch, a backing index takes documents with an external version, because a migration
 * puts each document into its old index.
 */
final class DataStreamWrites {
    private DataStreamWrites() {}

    /** @param name the data stream, an alias or the backing index, as the request has it */
    static void check(String name, WriteOperation operation, IndexMetadata index) {
        WriteOperation.Type type = operation.getType();
        if (!name.equals(index.getName())) {
            if (type != WriteOperation.Type.CREATE) {
                throw invalid("only write ops with an op_type of create are allowed in data streams");
            }
            if (!operation.getRouting().isEmpty()) {
                throw invalid("index request targeting data stream [" + name
                        + "] specifies a custom routing. target the backing indices directly or remove the "
                        + "custom routing.");
            }
        } else if (type == WriteOperation.Type.CREATE
                || (type == WriteOperation.Type.INDEX && !operation.hasIfSeqNo() && !operation.hasVersion())) {
            throw invalid("index request with op_type=create, or without if_primary_term and if_seq_no, "
                    + "targeting backing indices is not allowed, target corresponding data stream ["
                    + index.getBacking().getDataStream() + "] instead");
        }
    }
}
