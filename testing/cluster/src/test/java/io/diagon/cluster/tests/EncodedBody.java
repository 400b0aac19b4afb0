package io.diagon.cluster.tests;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.smile.SmileFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;

/** A request body in a random format and encoding. Half of the bodies stay plain JSON. */
record EncodedBody(byte[] bytes, String format, String encoding) {
    private static final List<TokenStreamFactory> FORMATS =
            List.of(new CBORFactory(), new SmileFactory(), new YAMLFactory());

    static EncodedBody of(String json, Random random) {
        EncodedBody body = new EncodedBody(json.getBytes(StandardCharsets.UTF_8), "json", "identity");
        if (!json.isEmpty() && random.nextInt(3) == 0) {
            body = body.converted(FORMATS.get(random.nextInt(FORMATS.size())));
        }
        return !json.isEmpty() && random.nextInt(4) == 0 ? body.compressed(random.nextBoolean()) : body;
    }

    String[] headers() {
        return new String[] {"Content-Type", "application/" + format, "Content-Encoding", encoding};
    }

    private EncodedBody converted(TokenStreamFactory target) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonParser in = new JsonFactory().createParser(ObjectReadContext.empty(), bytes);
                JsonGenerator generator = target.createGenerator(ObjectWriteContext.empty(), out)) {
            while (in.nextToken() != null) {
                generator.copyCurrentStructure(in);
            }
        } catch (JacksonException malformedOrTooDeep) {
            return this;
        }
        return new EncodedBody(out.toByteArray(), target.getFormatName().toLowerCase(Locale.ROOT), encoding);
    }

    private EncodedBody compressed(boolean asGzip) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (OutputStream stream = asGzip ? new GZIPOutputStream(out) : new DeflaterOutputStream(out)) {
            stream.write(bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new EncodedBody(out.toByteArray(), format, asGzip ? "gzip" : "deflate");
    }
}
