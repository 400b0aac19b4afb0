package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.SourceFilters;
import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.write.Update;
import io.diagon.script.runtime.SharedJsonFactory;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Parses the body of an update. Documents stay slices of the body. */
public final class UpdateParser {

    private static final JsonFactory FACTORY =
            new SharedJsonFactory(JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS));

    private static final Set<String> NAMES =
            Set.of("doc", "upsert", "doc_as_upsert", "detect_noop", "_source", "script", "scripted_upsert");

    private UpdateParser() {}

    /**
     * @param returned the fields of the new document that the response returns if the body has no {@code _source};
     *     null: none
     */
    public static Update.Builder parse(ByteString body, @Nullable SourceFilter returned) {
        Update.Builder update = Update.newBuilder();
        setReturned(returned, update);
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body.newInput())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new SearchException(
                        ErrorCode.PARSING,
                        "Failed to parse update: expected START_OBJECT but found [" + parser.currentToken() + "]");
            }
            Set<String> seen = new HashSet<>();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                if (!seen.add(name)) {
                    throw new SearchException(ErrorCode.JSON_PARSE, "Duplicate field '" + name + "'");
                }
                parser.nextToken();
                readMember(name, parser, body, update);
            }
        } catch (JacksonException malformed) {
            throw new SearchException(ErrorCode.JSON_PARSE, malformed.getOriginalMessage());
        }
        if (update.getPartialDocument().isEmpty() != update.hasScript()) {
            throw SearchException.validation(
                    update.hasScript() ? "can't provide both script and doc" : "script or doc is missing");
        }
        if (update.hasScript() && update.getDocAsUpsert()) {
            throw SearchException.validation("doc must be specified if doc_as_upsert is enabled");
        }
        return update;
    }

    private static void readMember(String name, JsonParser parser, ByteString body, Update.Builder update) {
        switch (name) {
            case "doc" -> update.setPartialDocument(slice(parser, body));
            case "upsert" -> update.setUpsert(slice(parser, body));
            case "doc_as_upsert" -> update.setDocAsUpsert(flag(parser));
            case "detect_noop" -> update.setDetectNoop(flag(parser));
            case "_source" -> setReturned(SourceFilters.parse(parser), update);
            case "scripted_upsert" -> update.setScriptedUpsert(flag(parser));
            case "script" ->
                update.setScript(ScriptParser.script(
                        parser.currentToken() == JsonToken.VALUE_STRING
                                ? Json.scalar(Json.Kind.STRING, parser.getString())
                                : Json.parse(slice(parser, body)),
                        Script.Context.UPDATE));
            default ->
                throw new SearchException(
                        ErrorCode.PARSING,
                        "[UpdateRequest] unknown field [" + name + "]" + ClosestName.hint(name, NAMES));
        }
    }

    private static void setReturned(@Nullable SourceFilter fields, Update.Builder update) {
        update.setReturnSource(fields != null)
                .setReturnedFields(fields == null ? SourceFilter.getDefaultInstance() : fields);
    }

    private static ByteString slice(JsonParser parser, ByteString body) {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new SearchException(ErrorCode.PARSING, "Failed to parse update: a document has to be an object");
        }
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        return body.substring(start, (int) parser.currentLocation().getByteOffset());
    }

    private static boolean flag(JsonParser parser) {
        return Json.scalar(Json.Kind.STRING, parser.getString()).asBoolean();
    }
}
