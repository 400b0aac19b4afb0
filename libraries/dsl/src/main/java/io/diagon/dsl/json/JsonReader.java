package io.diagon.dsl.json;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.script.runtime.SharedJsonFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Parses bytes into {@link Json}. */
final class JsonReader {
    /** Deeper bodies are rejected, because parsing them could overflow the stack. */
    private static final int MAX_DEPTH = 400;

    private static final JsonFactory FACTORY = new SharedJsonFactory(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()));

    /** The average heap size of a value and of a member, without their text. */
    private static final int VALUE_BYTES = 96;

    private static final int MEMBER_BYTES = 112;
    /** Code in the front may copy a text many times. So one from a definition is no longer than a small request. */
    private static final int LONG_TEXT = 64 << 10;

    private static final String LABEL = "<request_body>";

    private final MemoryAccount memory;

    JsonReader(MemoryAccount memory) {
        this.memory = memory;
    }

    Json read(ByteString body) {

        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body.newInput())) {
            if (parser.nextToken() == null) {
                throw new SearchException(ErrorCode.PARSING, "request body is required");
            }
            Json value = value(parser);
            if (parser.nextToken() != null) {
                TokenStreamLocation at = parser.currentTokenLocation();
                throw new SearchException(
                        ErrorCode.PARSING,
                        "Unexpected token [" + parser.currentToken() + "] after the end of the body",
                        at.getLineNr(),
                        at.getColumnNr());
            }
            return value;
        } catch (JacksonException malformed) {
            TokenStreamLocation at = malformed.getLocation();
            throw new SearchException(
                    ErrorCode.JSON_PARSE,
                    malformed.getOriginalMessage(),
                    at == null ? 0 : at.getLineNr(),
                    at == null ? 0 : at.getColumnNr());
        }
    }

    Json value(JsonParser parser) {
        TokenStreamLocation at = parser.currentTokenLocation();
        int line = at.getLineNr();
        int column = at.getColumnNr();
        JsonToken token = parser.currentToken();
        memory.add(VALUE_BYTES, LABEL);
        return switch (token) {
            case START_OBJECT -> new Json(Json.Kind.OBJECT, members(parser), List.of(), "", line, column);
            case START_ARRAY -> new Json(Json.Kind.ARRAY, Map.of(), elements(parser), "", line, column);
            case VALUE_STRING -> scalar(Json.Kind.STRING, parser, line, column);
            case VALUE_NUMBER_INT -> scalar(Json.Kind.INTEGER, parser, line, column);
            case VALUE_NUMBER_FLOAT -> scalar(Json.Kind.DECIMAL, parser, line, column);
            case VALUE_TRUE, VALUE_FALSE -> scalar(Json.Kind.BOOLEAN, parser, line, column);
            case VALUE_NULL -> scalar(Json.Kind.NULL, parser, line, column);
            case END_OBJECT, END_ARRAY, PROPERTY_NAME, NOT_AVAILABLE, VALUE_EMBEDDED_OBJECT ->
                throw new SearchException(ErrorCode.PARSING, "Unexpected token [" + token + "]", line, column);
        };
    }

    private Json scalar(Json.Kind kind, JsonParser parser, int line, int column) {
        String text = parser.getString();
        memory.add(text.length(), LABEL);
        if (text.length() > LONG_TEXT) {
            RequestScope.current().preferWorker();
        }
        return new Json(kind, Map.of(), List.of(), text, line, column);
    }

    private Map<String, Json> members(JsonParser parser) {
        Map<String, Json> members = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            memory.add(MEMBER_BYTES + name.length(), LABEL);
            parser.nextToken();
            members.put(name, value(parser));
        }
        return members;
    }

    private List<Json> elements(JsonParser parser) {
        List<Json> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser));
        }
        return elements;
    }
}
