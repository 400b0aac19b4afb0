package io.diagon.coordinator.http;

import io.diagon.dsl.json.DocumentJson;
import io.diagon.text.UpperCase;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

/**
 * The formats of bodies. For a response, the URL parameter {@code format} selects one, or else the header
 * {@code Accept}.
 */
enum ContentFormat {
    JSON("json", "; charset=UTF-8", DocumentJson.FACTORY),
    YAML("yaml", "", new YAMLFactory()),
    CBOR("cbor", "", new CBORFactory()),
    SMILE("smile", "", new SmileFactory());

    private static final Pattern MEDIA_TYPE = Pattern.compile(
            "\\s*application/(?:vnd\\.(?:opensearch|elasticsearch)\\+)?(?:(json|yaml|cbor|smile)|x-ndjson)\\s*([;,]|$)",
            Pattern.CASE_INSENSITIVE);

    /** The value of the URL parameter that selects the format. */
    private final String parameter;

    private final String contentType;

    @SuppressWarnings("ImmutableEnumChecker") // factories are thread-safe, and never change
    private final TokenStreamFactory factory;

    ContentFormat(String parameter, String charset, TokenStreamFactory factory) {
        this.parameter = parameter;
        this.contentType = "application/" + parameter + charset;
        // Does not flush, so that a short response is sent in one piece, with its length.
        this.factory = factory.rebuild()
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                .build();
    }

    /** An unknown format is ignored, as in OpenSearch. */
    static ContentFormat of(Map<String, String> parameters) {
        String name = parameters.get(GlobalParameters.FORMAT.name());
        for (ContentFormat format : values()) {
            if (format.parameter.equalsIgnoreCase(name)) {
                return format;
            }
        }
        return JSON;
    }

    /**
     * The value of the URL parameter for the header {@code Accept}, or else for a body that is not JSON. Null if
     * neither names a format.
     */
    static @Nullable String accepted(@Nullable String accept, @Nullable String bodyType) {
        ContentFormat format = accept == null ? null : ofMediaType(accept);
        if (format != null) {
            return format.parameter;
        }
        ContentFormat ofBody = bodyType == null ? null : ofMediaType(bodyType);
        return ofBody == null || ofBody == JSON ? null : ofBody.parameter;
    }

    /**
     * Also takes the types of vendors, such as {@code application/vnd.elasticsearch+json; compatible-with=7}. Null:
     * another type.
     */
    static @Nullable ContentFormat ofMediaType(String header) {
        if (header.equals("application/json")) {
            return JSON;
        }
        Matcher type = MEDIA_TYPE.matcher(header);
        if (!type.lookingAt()) {
            return null;
        }
        return type.group(1) == null ? JSON : valueOf(UpperCase.of(type.group(1)));
    }

    JsonParser parser(InputStream in) {
        if (this != YAML) {
            return factory.createParser(ObjectReadContext.empty(), in);
        }
        return factory.createParser(
                ObjectReadContext.empty(), new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder()) {
                    // SnakeYAML reads beyond its buffer if that ends within a surrogate pair.
                    @Override
                    public int read(char[] buffer, int offset, int length) throws IOException {
                        return super.read(buffer, offset, length > 1 ? length - 1 : length);
                    }
                });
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
                DocumentJson.copy(parser, delegate);
            }
            return this;
        }

        @Override
        public JsonGenerator writeRawValue(SerializableString json) {
            return writeRawValue(json.getValue());
        }
    }
}
