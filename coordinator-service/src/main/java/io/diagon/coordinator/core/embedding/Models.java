package io.diagon.coordinator.core.embedding;

import static io.diagon.error.SearchException.invalid;

import io.diagon.embedding.EmbeddingModel;
import io.diagon.embedding.ModelRuntime;
import io.diagon.error.SearchException;
import io.diagon.files.OptionalModule;
import io.diagon.index.SemanticFields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.concurrent.ConcurrentHashMap;

/** Opens each model when it is first used. Thread-safe. */
final class Models implements AutoCloseable {
    /** By the directory of the module. A process can load a native library with only one class loader. */
    private static final Map<Path, ModelRuntime> RUNTIMES = new ConcurrentHashMap<>();

    private final EmbeddingSettings settings;
    private final Map<String, EmbeddingModel> open = new ConcurrentHashMap<>();

    Models(EmbeddingSettings settings) {
        this.settings = settings;
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if this coordinator does not have the model */
    EmbeddingSettings.Model settings(String id) {
        EmbeddingSettings.Model model = settings.models()
                .getOrDefault(id, id.equals(SemanticFields.BUILT_IN_MODEL) ? EmbeddingSettings.Model.BUILT_IN : null);
        if (model == null) {
            throw invalid("no such model in [diagon.embeddings.models]: [" + id + "]");
        }
        if (model.url() == null && settings.module() == null) {
            throw invalid(
                    "the model needs the embeddings module, but [diagon.embeddings.module] is not set: [" + id + "]");
        }
        return model;
    }

    /** May take a second. */
    EmbeddingModel get(String id) {
        return open.computeIfAbsent(id, this::open);
    }

    private EmbeddingModel open(String id) {
        EmbeddingSettings.Model model = settings(id);
        if (model.url() != null) {
            return new RemoteModel(id, model);
        }
        try {
            ModelRuntime runtime = RUNTIMES.computeIfAbsent(
                    Objects.requireNonNull(settings.module()).toAbsolutePath(), Models::load);
            return model.directory() == null ? runtime.builtIn() : runtime.open(model.directory(), model.pooling());
        } catch (IOException | UncheckedIOException | ServiceConfigurationError | LinkageError failed) {
            throw invalid("failed to open model [" + id + "]: " + failed, failed);
        }
    }

    private static ModelRuntime load(Path module) {
        try {
            return OptionalModule.load(ModelRuntime.class, module);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        open.values().forEach(EmbeddingModel::close);
    }
}
