package io.diagon.coordinator.core.embedding;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.protobuf.ByteString;
import io.diagon.embedding.EmbeddingModel;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.script.runtime.JsonMaps;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A model behind an HTTP endpoint with the protocol of OpenAI's {@code /v1/embeddings}, which Ollama, vLLM and others
 * speak too.
 */
final class RemoteModel implements EmbeddingModel {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private static final JsonMapper RESPONSES = JsonMapper.builder()
            .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .build();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String id;
    private final EmbeddingSettings.Model settings;

    RemoteModel(String id, EmbeddingSettings.Model settings) {
        this.id = id;
        this.settings = settings;
    }

    private record Items(List<Item> data) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Item(int index, float[] embedding) {}

    @Override
    public List<float[]> embed(List<String> texts) {
        HttpResponse<byte[]> response = post(JsonMaps.write(Map.of("model", settings.name(), "input", texts)));
        int status = response.statusCode();
        if (status != 200) { // the body may quote the key, so users do not see it
            throw failure(
                    status == 429 || status >= 500 ? ErrorCode.REJECTED_EXECUTION : ErrorCode.ILLEGAL_ARGUMENT,
                    "responded with status [" + status + "]");
        }
        try {
            float[][] vectors = new float[texts.size()][];
            for (Item item : Objects.requireNonNullElse(
                            RESPONSES.readValue(response.body(), Items.class), new Items(List.of()))
                    .data()) {
                vectors[item.index()] = item.embedding();
            }
            if (Arrays.stream(vectors)
                    .allMatch(vector -> vector != null && vector.length > 0 && vector.length == vectors[0].length)) {
                return List.of(vectors);
            }
        } catch (JacksonException | IndexOutOfBoundsException malformed) {
            throw failure(ErrorCode.ILLEGAL_ARGUMENT, "sent a malformed response");
        }
        throw failure(ErrorCode.ILLEGAL_ARGUMENT, "did not return an embedding for each text");
    }

    /** The time limit also covers the body, which that of a request does not. */
    private HttpResponse<byte[]> post(ByteString body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(settings.url())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
        try {
            if (settings.apiKeyFile() != null) {
                request.header(
                        "Authorization",
                        "Bearer " + Files.readString(settings.apiKeyFile()).strip());
            }
            var call = http.sendAsync(
                    request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
            try {
                return call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } finally {
                call.cancel(true);
            }
        } catch (IOException | IllegalArgumentException unusable) {
            throw failure(ErrorCode.ILLEGAL_ARGUMENT, "has an invalid url or api-key-file");
        } catch (ExecutionException | TimeoutException failed) {
            throw failure(
                    ErrorCode.REJECTED_EXECUTION,
                    "is not reachable [" + Objects.requireNonNullElse(failed.getCause(), failed) + "]");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failure(ErrorCode.TASK_CANCELLED, "was interrupted");
        }
    }

    private SearchException failure(ErrorCode code, String reason) {
        return new SearchException(code, "model [" + id + "] " + reason);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
