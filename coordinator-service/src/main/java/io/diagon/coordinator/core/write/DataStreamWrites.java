package io.diagon.coordinator.core.write;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteOperation;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/** Checks writes to data streams and their backing indices. A data stream only gets new documents, each with a timestamp. */
final class DataStreamWrites {
    private DataStreamWrites() {}

    /** @param name the data stream or the backing index, as the request has it */
    static void check(String name, WriteOperation operation, IndexMetadata index) {
        WriteOperation.Type type = operation.getType();
        if (!name.equals(index.getName())) {
            if (type != WriteOperation.Type.CREATE) {
                throw invalid("only write ops with an op_type of create are allowed in data streams");
            }
            if (!operation.getRouting().isEmpty()) {
                throw invalid(
                        "index request targeting data stream [" + name
                                + "] specifies a custom routing. target the backing indices directly or remove the custom routing.");
            }
        } else if (type == WriteOperation.Type.CREATE
                || (type == WriteOperation.Type.INDEX && !operation.hasIfSeqNo())) {
            throw invalid(
                    "index request with op_type=create, or without if_primary_term and if_seq_no, targeting backing indices is not allowed, target corresponding data stream ["
                            + index.getBacking().getDataStream() + "] instead");
        }
        String field = index.getBacking().getTimestampField();
        if (!operation.getSource().isEmpty() && lacks(operation.getSource(), field)) {
            throw SearchException.causedBy(
                    invalid("documents must contain a single-valued timestamp field '" + field + "' of date type"),
                    ErrorCode.MAPPER_PARSING,
                    "failed to parse");
        }
    }

    /** Reads only up to the field. The shard reports a malformed document. */
    private static boolean lacks(ByteString source, String field) {
        try (JsonParser parser = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.newInput())) {
            return parser.nextToken() == JsonToken.START_OBJECT && !has(parser, field);
        } catch (JacksonException malformed) {
            return false;
        }
    }

    private static boolean has(JsonParser object, String path) {
        for (String name = object.nextName(); name != null; name = object.nextName()) {
            JsonToken value = object.nextToken();
            if (path.equals(name)) {
                return value.isScalarValue() && value != JsonToken.VALUE_NULL;
            }
            if (value == JsonToken.START_OBJECT
                    && path.startsWith(name + ".")
                    && has(object, path.substring(name.length() + 1))) {
                return true;
            }
            object.skipChildren();
        }
        return false;
    }

    private static SearchException invalid(String reason) {
        return new SearchException(ErrorCode.ILLEGAL_ARGUMENT, reason);
    }
}
