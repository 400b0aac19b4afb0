package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.zip.DeflaterInputStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class CompressionTest extends SharedClusterTest {
    @Test
    void aDeflatedRequestGetsACompressedResponse() throws Exception {
        byte[] body = ("{\"text\": \"" + "word ".repeat(1000) + "end\"}").getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create(rest.base() + "/_analyze"))
                .headers("Content-Type", "application/json", "Content-Encoding", "deflate", "Accept-Encoding", "gzip")
                .POST(HttpRequest.BodyPublishers.ofInputStream(
                        () -> new DeflaterInputStream(new ByteArrayInputStream(body))))
                .build();

        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());

            assertThat(response.headers().firstValue("Content-Encoding")).hasValue("gzip");
            assertThat(new GZIPInputStream(response.body())).asString(UTF_8).contains("\"token\":\"end\"");
        }
    }
}
