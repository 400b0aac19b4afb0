package io.diagon.onnx;

import ai.djl.huggingface.tokenizers.jni.LibUtils;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.diagon.embedding.EmbeddingModel;
import io.diagon.embedding.ModelRuntime;
import io.diagon.embedding.ModelRuntime.Pooling;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Opens the model of this module, or one in a directory. */
public final class OnnxRuntime implements ModelRuntime {
    private static final String BUILT_IN = "/all-minilm-l6-v2-q";

    public OnnxRuntime() throws IOException {
        // Otherwise the library of the tokenizer downloads native code and reports its use.
        System.setProperty("ai.djl.offline", "true");
        System.setProperty("OPT_OUT_TRACKING", "true");
        loadTokenizers();
    }

    /** By default, the library unpacks its native code into the home directory, which containers can not write to. */
    private static void loadTokenizers() throws IOException {
        Path directory = Files.createTempDirectory("diagon-tokenizers");
        System.setProperty("DJL_CACHE_DIR", directory.toString());
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(OnnxRuntime.class.getClassLoader()); // it finds the code through this loader
        try {
            LibUtils.checkStatus();
        } finally {
            thread.setContextClassLoader(outer);
            try {
                MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
            } catch (IOException inUse) {
                // Some file systems keep a loaded library.
            }
        }
    }

    @Override
    public EmbeddingModel builtIn() throws IOException {
        try (InputStream model = resource(".onnx");
                InputStream tokenizer = resource("-tokenizer.json")) {
            return new OnnxModel(model.readAllBytes(), tokenizer, Pooling.MEAN);
        }
    }

    private static InputStream resource(String suffix) {
        return Objects.requireNonNull(OnnxRuntime.class.getResourceAsStream(BUILT_IN + suffix), BUILT_IN + suffix);
    }

    @Override
    public EmbeddingModel open(Path directory, Pooling pooling) throws IOException {
        try (InputStream tokenizer = Files.newInputStream(directory.resolve("tokenizer.json"))) {
            return new OnnxModel(Files.readAllBytes(directory.resolve("model.onnx")), tokenizer, pooling);
        }
    }
}
