package io.diagon.datanode.api.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Merges a partial document into a document: objects field by field; all other values are replaced. Numbers keep every
 * digit.
 */
final class JsonMerge {
    private static final int MAX_NUMBER_LENGTH = 10_000;
    private static final int SMALL_BYTES = 4 << 10;
    private static final int VALUE_BYTES = 64;

    private final JsonMapper mapper = JsonMapper.builder(JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .maxNumberLength(MAX_NUMBER_LENGTH)
                            .build())
                    .build())
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    /** The merged document, or null if the partial one changes nothing. */
    @Nullable
    ByteString merge(ByteString document, ByteString partial, MemoryAccount memory) {
        memory.add(heapBytes(document) + heapBytes(partial), "<update>");
        try {
            ObjectNode target = object(document);
            if (!merge(target, object(partial))) {
                return null;
            }
            return UnsafeByteOperations.unsafeWrap(mapper.writeValueAsBytes(target));
        } catch (JacksonException e) {
            throw new SearchException(ErrorCode.MAPPER_PARSING, "failed to parse: " + e.getOriginalMessage(), e);
        }
    }

    /** An upper bound for the tree, the buffers of the parser, and the result. Small documents are not scanned. */
    private static long heapBytes(ByteString json) {
        long values = json.size() / 2;
        if (json.size() > SMALL_BYTES) {
            values = 0;
            for (ByteString.ByteIterator bytes = json.iterator(); bytes.hasNext(); ) {
                byte next = bytes.nextByte();
                values += next == ',' || next == ':' || next == '{' || next == '[' ? 1 : 0;
            }
        }
        return 6L * json.size() + VALUE_BYTES * values;
    }

    /** A decimal keeps all digits, but has no negative zero. */
    private static final class ExactNumbers extends JsonParserDelegate {
        ExactNumbers(JsonParser parser) {
            super(parser);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() {
            return getString().startsWith("-0") && getString().matches("-[0.]+([eE].*)?")
                    ? NumberTypeFP.DOUBLE64
                    : NumberTypeFP.BIG_DECIMAL;
        }
    }

    private ObjectNode object(ByteString json) {
        JsonNode node;
        try (JsonParser parser = new ExactNumbers(mapper.createParser(json.newInput()))) {
            node = mapper.readTree(parser);
        }
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw new SearchException(ErrorCode.MAPPER_PARSING, "failed to parse: a document has to be an object");
    }

    private static boolean merge(ObjectNode target, ObjectNode changes) {
        boolean changed = false;
        for (Map.Entry<String, JsonNode> change : changes.properties()) {
            JsonNode old = target.get(change.getKey());
            JsonNode value = change.getValue();
            if (old instanceof ObjectNode oldObject && value instanceof ObjectNode newObject) {
                changed |= merge(oldObject, newObject);
            } else if (!value.equals(old)) {
                target.set(change.getKey(), value);
                changed = true;
            }
        }
        return changed;
    }
}
