package io.diagon.datanode.api.write;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.SharedJsonFactory;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Merges a partial document into a document: objects field by field; all other values are replaced. Numbers keep every
 * digit.
 */
final class JsonMerge {
    private static final int MAX_NUMBER_LENGTH = 10_000;
    private static final int SMALL_BYTES = 4 << 10;
    private static final int VALUE_BYTES = 80;

    private final JsonFactory factory = new SharedJsonFactory(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(MAX_NUMBER_LENGTH)
                    .build()));

    /** The engine sees only the merged document, so it cannot reject the duplicate names of a partial one. */
    private final JsonFactory strict =
            new SharedJsonFactory(factory.rebuild().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION));

    /** The merged document, or null if the partial one changes nothing. */
    @Nullable
    ByteString merge(ByteString document, ByteString partial, MemoryAccount memory) {
        memory.add(heapBytes(document) + heapBytes(partial), "<update>");
        try {
            Map<String, @Nullable Object> target = object(document, factory);
            if (!merge(target, object(partial, strict))) {
                return null;
            }
            return JsonMaps.write(target, document.size() + partial.size());
        } catch (JacksonException e) {
            throw new SearchException(ErrorCode.X_CONTENT_PARSE, "failed to parse: " + e.getOriginalMessage(), e);
        }
    }

    /** An upper bound for the tree, the buffers of the parser, and the result. Small documents are not scanned. */
    static long heapBytes(ByteString json) {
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

    /** Another spelling could be another keyword, or turn a decimal into an integer. */
    private static Object exactNumber(JsonParser json) {
        return new JsonMaps.SpelledNumber(json.getString());
    }

    /** Throws {@link JacksonException} if the JSON is malformed. */
    Map<String, @Nullable Object> object(ByteString json) {
        return object(json, factory);
    }

    private static Map<String, @Nullable Object> object(ByteString json, JsonFactory factory) {
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), json.newInput())) {
            if (parser.nextToken() != null
                    && JsonMaps.readStored(parser, JsonMerge::exactNumber) instanceof Map<?, ?> object
                    && parser.nextToken() == null) {
                return JsonMaps.cast(object);
            }
        }
        throw new SearchException(ErrorCode.MAPPER_PARSING, "failed to parse: a document has to be an object");
    }

    private static boolean merge(Map<String, @Nullable Object> target, Map<String, @Nullable Object> changes) {
        boolean changed = false;
        for (Map.Entry<String, @Nullable Object> change : changes.entrySet()) {
            Object old = target.get(change.getKey());
            Object value = change.getValue();
            if (old instanceof Map<?, ?> oldObject && value instanceof Map<?, ?> newObject) {
                changed |= merge(JsonMaps.cast(oldObject), JsonMaps.cast(newObject));
            } else if (!Objects.equals(value, old) || !target.containsKey(change.getKey())) {
                target.put(change.getKey(), value);
                changed = true;
            }
        }
        return changed;
    }
}
