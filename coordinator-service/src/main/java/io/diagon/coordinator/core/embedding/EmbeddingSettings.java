package io.diagon.coordinator.core.embedding;

import io.diagon.embedding.ModelRuntime;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings {@code diagon.embeddings}. Only operators define models, so that no user of the API makes a coordinator
 * load a file or call a URL.
 *
 * @param module the directory with the jars of {@code diagon-embeddings}; null: only models with a URL can be used
 * @param threads that embed documents in this process; 0: half of the processors
 * @param models by id
 */
public record EmbeddingSettings(
        @Nullable Path module,
        @DefaultValue("0") int threads,
        @DefaultValue Map<String, Model> models) {
    public static final EmbeddingSettings NONE = new EmbeddingSettings(null, 0, Map.of());

    public EmbeddingSettings {
        models.forEach((id, model) -> {
            if ((model.directory == null) == (model.url == null)) {
                throw new IllegalArgumentException(
                        "a model needs either a directory or a url [diagon.embeddings.models." + id + "]");
            }
        });
    }

    /**
     * @param directory with {@code model.onnx} and {@code tokenizer.json}
     * @param url of an endpoint with the protocol of OpenAI's {@code /v1/embeddings}
     * @param name of the model at that endpoint
     * @param apiKeyFile contains its bearer token, and is read for each call
     * @param queryPrefix goes before each query, for models that were trained so
     */
    public record Model(
            @Nullable Path directory,
            @DefaultValue("mean") ModelRuntime.Pooling pooling,
            @Nullable URI url,
            @DefaultValue("") String name,
            @Nullable Path apiKeyFile,
            @DefaultValue("") String queryPrefix,
            @DefaultValue("") String documentPrefix) {
        static final Model BUILT_IN = new Model(null, ModelRuntime.Pooling.MEAN, null, "", null, "", "");
    }
}
