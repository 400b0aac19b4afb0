package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.RawJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.dataformat.cbor.CBORMapper;

class ResponseWriterTest {
    private final Connection connection = new Connection();

    @Test
    void writesWithoutFlushing() throws IOException {
        write(Map.of());

        assertThat(connection.toString(StandardCharsets.UTF_8)).isEqualTo("{\"took\":1,\"timed_out\":false}");
        assertThat(connection.flushed).isFalse();
    }

    @Test
    void appliesFilterPathAndPretty() throws IOException {
        write(Map.of("filter_path", "took", "pretty", ""));

        assertThat(connection.toString(StandardCharsets.UTF_8)).isEqualTo("{\n  \"took\" : 1\n}\n");
        assertThat(connection.flushed).isFalse();
    }

    @Test
    void writesDocumentsInOtherFormats() throws IOException {
        RestResponse.JsonResponse hit = new RestResponse.JsonResponse(200, json -> {
            json.writeStartObject();
            json.writeName("_source");
            RawJson.write(json, ByteString.copyFromUtf8("{\"pages\":[1,2]}"));
            json.writeEndObject();
        });
        ResponseWriter.json(hit, Map.of("format", "yaml"), connection);
        assertThat(connection.toString(StandardCharsets.UTF_8)).isEqualTo("---\n_source:\n  pages:\n  - 1\n  - 2\n");

        connection.reset();
        ResponseWriter.json(hit, Map.of("format", "cbor", "filter_path", "_source.pages"), connection);
        assertThat(new CBORMapper().readTree(connection.toByteArray()).toString())
                .isEqualTo("{\"_source\":{\"pages\":[1,2]}}");
    }

    @Test
    void acceptHeaderSelectsTheFormat() {
        assertThat(ContentFormat.accepted("application/yaml; charset=UTF-8", null))
                .isEqualTo("yaml");
        assertThat(ContentFormat.accepted("*/*", null)).isNull();
    }

    private void write(Map<String, String> parameters) throws IOException {
        RestResponse.JsonResponse answer = new RestResponse.JsonResponse(200, json -> {
            json.writeStartObject();
            json.writeNumberProperty("took", 1);
            json.writeBooleanProperty("timed_out", false);
            json.writeEndObject();
        });
        ResponseWriter.json(answer, parameters, connection);
    }

    private static final class Connection extends ByteArrayOutputStream {
        private boolean flushed;

        @Override
        public void flush() {
            flushed = true;
        }
    }
}
