package io.diagon.coordinator.http;

import io.diagon.dsl.json.DocumentJson;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.smile.SmileFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;

/** The formats of responses. The URL parameter {@code format} selects one, or else the header {@code Accept}. */
enum ResponseFormat {
    JSON("json", "; charset=UTF-8", DocumentJson.FACTORY),
    YAML("yaml", "", new YAMLFactory()),
    CBOR("cbor", "", new CBORFactory()),
    SMILE("smile", "", new SmileFactory());

    /** The value of the URL parameter that selects the format. */
    private final String parameter;

    private final String mediaType;
    private final String contentType;

    @SuppressWarnings("ImmutableEnumChecker") // factories are thread-safe, and never change
    private final TokenStreamFactory factory;

    ResponseFormat(String parameter, String charset, TokenStreamFactory factory) {
        this.parameter = parameter;
        this.mediaType = "application/" + parameter;
        this.contentType = mediaType + charset;
        // Does not flush, so that a short response is sent in one piece, with its length.
        this.factory = factory.rebuild()
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                .build();
    }

    /** An unknown format is ignored, as in OpenSearch. */
    static ResponseFormat of(Map<String, String> parameters) {
        String name = parameters.get(GlobalParameters.FORMAT.name());
        for (ResponseFormat format : values()) {
            if (name != null && format.parameter.equalsIgnoreCase(name)) {
                return format;
            }
        }
        return JSON;
    }

    /** Converts the header {@code Accept} to a value of the URL parameter. Returns null if the header names none of the formats. */
    static @Nullable String accepted(@Nullable String header) {
        if (header != null) {
            for (ResponseFormat format : values()) {
                if (header.regionMatches(true, 0, format.mediaType, 0, format.mediaType.length())) {
                    return format.parameter;
                }
            }
        }
        return null;
    }

    String contentType() {
        return contentType;
    }

    JsonGenerator generator(ObjectWriteContext context, OutputStream out) {
        JsonGenerator generator = factory.createGenerator(context, out);
        return this == JSON ? generator : new RawJsonConverter(generator);
    }

    /** Converts values that are written as encoded JSON, such as documents. */
    private static final class RawJsonConverter extends JsonGeneratorDelegate {
        RawJsonConverter(JsonGenerator generator) {
            super(generator);
        }

        @Override
        public JsonGenerator writeRawValue(String json) {
            try (JsonParser parser = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), json)) {
                parser.nextToken();
                delegate.copyCurrentStructure(parser);
            }
            return this;
        }

        @Override
        public JsonGenerator writeRawValue(SerializableString json) {
            return writeRawValue(json.getValue());
        }
    }
}
