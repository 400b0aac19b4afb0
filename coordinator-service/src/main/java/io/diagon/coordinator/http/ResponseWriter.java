package io.diagon.coordinator.http;

import io.diagon.memory.RequestScope;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;

/**
 * Writes responses, and applies the URL parameters {@code format}, {@code pretty}, {@code human} and
 * {@code filter_path}.
 */
final class ResponseWriter {
    private static final DefaultIndenter INDENTER = new DefaultIndenter("  ", "\n");

    private ResponseWriter() {}

    private static final class Indented extends ObjectWriteContext.Base {
        @Override
        public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter().withObjectIndenter(INDENTER).withArrayIndenter(INDENTER);
        }

        @Override
        public boolean hasPrettyPrinter() {
            return true;
        }
    }

    static void write(RestResponse response, Map<String, String> parameters, HttpResponseStream out)
            throws IOException {
        out.status(response.status());
        String contentType = ContentFormat.of(parameters).contentType();
        switch (response) {
            case RestResponse.JsonResponse json -> {
                out.header(HttpHeaderNames.CONTENT_TYPE, contentType);
                json(json, parameters, out);
            }
            case RestResponse.TextResponse text -> {
                out.header(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=UTF-8");
                out.write(text.text().getBytes(StandardCharsets.UTF_8));
            }
            case RestResponse.BytesResponse bytes -> {
                bytes.headers().forEach(out::header);
                bytes.content().writeTo(out);
            }
            case RestResponse.StreamResponse stream -> out.stream(stream);
            case RestResponse.LocatedResponse located -> {
                out.header(HttpHeaderNames.LOCATION, located.location());
                write(located.response(), parameters, out);
            }
            case RestResponse.PendingResponse pending ->
                throw new IllegalStateException("the response is still pending");
            case RestResponse.EmptyResponse empty -> out.header(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
    }

    static void json(RestResponse.JsonResponse response, Map<String, String> parameters, OutputStream out)
            throws IOException {
        ContentFormat format = ContentFormat.of(parameters);
        boolean pretty = format == ContentFormat.JSON && isOn(GlobalParameters.PRETTY, parameters);
        ObjectWriteContext context = pretty ? new Indented() : ObjectWriteContext.empty();
        String paths = response.body() instanceof RestResponse.ErrorBody
                ? ""
                : parameters.getOrDefault(GlobalParameters.FILTER_PATH.name(), "");
        try (JsonGenerator generator = format.generator(context, paid(out))) {
            JsonGenerator target = paths.isEmpty() ? generator : PathFilter.filter(generator, Parameter.split(paths));
            boolean human = isOn(GlobalParameters.HUMAN, parameters);
            response.body().write(human ? new HumanReadableValues(target) : target);
            target.flush();
        }
        if (pretty) {
            out.write('\n');
        }
    }

    /** A value may take long to format. So the request measures its time at each buffer of the generator. */
    private static OutputStream paid(OutputStream out) {
        RequestScope scope = RequestScope.current();
        return !scope.isInFront()
                ? out
                : new FilterOutputStream(out) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        scope.spend(length / 2);
                        this.out.write(bytes, offset, length);
                    }
                };
    }

    /** Whether the response has more bytes. Writes no more than these, to nowhere. */
    static boolean exceeds(RestResponse.JsonResponse response, Map<String, String> parameters, long limit) {
        long[] written = {0};
        OutputStream counter = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                write(new byte[1], 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                written[0] += length;
                if (written[0] > limit) {
                    throw new IOException("the response is too long");
                }
            }
        };
        try {
            json(response, parameters, counter);
        } catch (IOException | RuntimeException | StackOverflowError _) {
            // Writing the response reports any other failure.
        }
        return written[0] > limit;
    }

    /** Accepts any value, because the error about a bad one has to be written as well. */
    private static boolean isOn(Parameter<Boolean> flag, Map<String, String> parameters) {
        return !parameters.getOrDefault(flag.name(), "false").equals("false");
    }
}
