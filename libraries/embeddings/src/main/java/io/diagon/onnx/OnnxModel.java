package io.diagon.onnx;

import ai.djl.huggingface.tokenizers.Encoding;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxValue;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import io.diagon.embedding.EmbeddingModel;
import io.diagon.embedding.ModelRuntime.Pooling;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A transformer like BERT, whose first output has a vector for each token. It runs on the calling thread only. Each
 * text is a run of its own: a quantized model scales its activations over the whole input, so in a padded batch an
 * embedding would depend on the other texts.
 */
final class OnnxModel implements EmbeddingModel {
    private static final int MAX_TOKENS = 512;

    private final OrtEnvironment environment = OrtEnvironment.getEnvironment();
    private final OrtSession session;
    private final HuggingFaceTokenizer tokenizer;
    private final Pooling pooling;

    OnnxModel(byte[] model, InputStream tokenizerJson, Pooling pooling) throws IOException {
        this.pooling = pooling;
        try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {
            tokenizer = HuggingFaceTokenizer.newInstance(
                    tokenizerJson, Map.of("padding", "false", "truncation", "true", "maxLength", "" + MAX_TOKENS));
            options.setIntraOpNumThreads(1);
            session = environment.createSession(model, options);
        } catch (OrtException | RuntimeException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    @Override
    public List<float[]> embed(List<String> texts) {
        return texts.stream().map(this::embed).toList();
    }

    private float[] embed(String text) {
        Encoding tokens = tokenizer.encode(text);
        Map<String, OnnxTensor> inputs = new HashMap<>();
        try {
            for (String name : session.getInputNames()) {
                long[] values =
                        switch (name) {
                            case "attention_mask" -> tokens.getAttentionMask();
                            case "token_type_ids" -> tokens.getTypeIds();
                            default -> tokens.getIds();
                        };
                inputs.put(
                        name,
                        OnnxTensor.createTensor(environment, LongBuffer.wrap(values), new long[] {1, values.length}));
            }
            try (OrtSession.Result result = session.run(inputs)) {
                OnnxTensor output = (OnnxTensor) result.get(0);
                long[] shape = output.getInfo().getShape();
                return pool(output.getFloatBuffer(), Math.toIntExact(shape[shape.length - 1]));
            }
        } catch (OrtException failed) {
            throw SearchException.invalid("the model failed: " + failed.getMessage(), failed);
        } finally {
            OnnxValue.close(inputs);
        }
    }

    /** Returns a vector of length 1. */
    private float[] pool(FloatBuffer tokens, int dimension) {
        float[] sum = new float[dimension];
        do {
            for (int i = 0; i < dimension; i++) {
                sum[i] += tokens.get();
            }
        } while (pooling == Pooling.MEAN && tokens.hasRemaining());
        double squares = 0;
        for (double value : sum) {
            squares += value * value;
        }
        for (int i = 0; squares > 0 && i < dimension; i++) {
            sum[i] /= (float) Math.sqrt(squares);
        }
        return sum;
    }

    @Override
    public void close() {
        tokenizer.close();
        try {
            session.close();
        } catch (OrtException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
