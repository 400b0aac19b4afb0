package io.diagon.dsl.json;

import io.diagon.script.runtime.SharedJsonFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * The JSON factory for stored documents. It has no limits, so that a response can contain every document that an index
 * accepted.
 */
public final class DocumentJson {
    public static final JsonFactory FACTORY = new SharedJsonFactory(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build()));

    private DocumentJson() {}

    /** Copies the value at the current token. A huge number stays a text, because its conversion takes seconds. */
    public static void copy(JsonParser from, JsonGenerator to) {
        int depth = 0;
        do {
            JsonToken token = from.currentToken();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            if (token.isNumeric() && from.getStringLength() > StreamReadConstraints.DEFAULT_MAX_NUM_LEN) {
                to.writeNumber(from.getString());
            } else {
                to.copyCurrentEvent(from);
            }
        } while (depth > 0 && from.nextToken() != null);
    }
}
