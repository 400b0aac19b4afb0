package io.diagon.ingest;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.ProcessorFailure;
import io.diagon.ingest.processors.ProcessorFiles;
import io.diagon.ingest.processors.TextEmbedder;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.sandbox.Sandbox;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs processors over one document, as tests write both: as JSON with single quotes. */
final class PipelineRunner {
    private final ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder();
    private final IngestPipelines pipelines;

    PipelineRunner() {
        this(ProcessorFiles.NONE);
    }

    PipelineRunner(ProcessorFiles files) {
        pipelines = new IngestPipelines(
                () -> ClusterState.of(state.build()),
                new Scripts(_ -> ClusterState.of(state.build())),
                new NoModels(),
                files,
                1);
    }

    IngestPipelines pipelines() {
        return pipelines;
    }

    static Map<String, @Nullable Object> map(String json) {
        return JsonMaps.readObject(ByteString.copyFromUtf8(json.replace('\'', '"')), Sandbox.account());
    }

    PipelineRunner store(String id, String definition) {
        state.addStoredCode(StoredCode.newBuilder()
                .setId(id)
                .setDefinition(ByteString.copyFromUtf8(definition.replace('\'', '"'))));
        return this;
    }

    /** Returns the document after the processors; {@code dropped}, or the message of the error. */
    String run(String processors, String source) {
        return pipelines.call(() -> runHere(processors, source));
    }

    private String runHere(String processors, String source) {
        Pipeline pipeline = pipelines.parse("test", map("{'processors': [" + processors + "]}"));
        IngestDocument document = IngestDocument.of(map(source));
        try {
            pipeline.run(document, null);
        } catch (ProcessorFailure failure) {
            return String.valueOf(failure.getMessage());
        }
        return document.isDropped()
                ? "dropped"
                : JsonMaps.write(document.fields(), 64).toStringUtf8().replace('"', '\'');
    }

    private static final class NoModels implements TextEmbedder {
        @Override
        public void require(String model) {
            throw new AssertionError("no test has a model");
        }

        @Override
        public float[] ofText(String model, String text) {
            throw new AssertionError("no test has a model");
        }
    }
}
