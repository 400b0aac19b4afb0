package io.diagon.dsl;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.common.SourceFilter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Parses {@code _source}, with which a request selects the fields of documents that its response has. */
public final class SourceFilters {
    private SourceFilters() {}

    /** Returns null if the response has no source. */
    public static @Nullable SourceFilter parse(Json value) {
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        switch (value.kind()) {
            case BOOLEAN -> {
                if (!value.asBoolean()) {
                    return null;
                }
            }
            case STRING, ARRAY -> filter.addAllIncludes(value.asTexts());
            case OBJECT ->
                value.members().forEach((key, patterns) -> {
                    switch (key) {
                        case "includes", "include" -> filter.addAllIncludes(patterns.asTexts());
                        case "excludes", "exclude" -> filter.addAllExcludes(patterns.asTexts());
                        default ->
                            throw patterns.malformed(
                                    "Unknown key for a " + patterns.kind().token() + " in [" + key + "].");
                    }
                });
            case INTEGER, DECIMAL, NULL ->
                throw value.malformed(
                        "Expected one of [VALUE_BOOLEAN, VALUE_STRING, START_ARRAY, START_OBJECT] but found ["
                                + value.kind().token() + "]");
        }
        return filter.build();
    }

    /** Parses the value that the parser has reached, and moves to its end. */
    public static @Nullable SourceFilter parse(JsonParser parser) {
        byte[] value = RawJson.bytes(json -> DocumentJson.copy(parser, json));
        return parse(Json.parse(ByteString.copyFrom(value)));
    }
}
