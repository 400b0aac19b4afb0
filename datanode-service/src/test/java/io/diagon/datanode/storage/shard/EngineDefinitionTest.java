package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EngineDefinitionTest {
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void noClusterStateWaitsForTheWorker() {
        CompletableFuture<Object> worker = new CompletableFuture<>();
        ShardEngine engine = Reflection.newProxy(ShardEngine.class, (_, _, _) -> worker.join());
        ShardLifecycle lifecycle = new ShardLifecycle(ShardId.getDefaultInstance(), new RefreshListeners());
        EngineDefinition definition =
                new EngineDefinition(IndexMetadata.getDefaultInstance(), lifecycle, Thread::startVirtualThread);

        for (int version = 1; version <= 2; version++) {
            definition.set(IndexMetadata.newBuilder()
                    .setMapping(IndexMapping.newBuilder().setVersion(version))
                    .build());
            definition.applySoon(new OpenedShard(engine, null, null, -1));
        }
        assertThat(lifecycle.mappingVersion()).isNegative();

        worker.complete(null);
        lifecycle.awaitMapping(2, 0, Duration.ofMinutes(1));
    }

    @Test
    void readersOutliveAReloadUntilItFails() {
        ShardEngine engine = Reflection.newProxy(ShardEngine.class, (_, _, _) -> {
            throw new SearchException(ErrorCode.CIRCUIT_BREAKING, "searches keep too many old analyzers");
        });
        EngineDefinition definition = new EngineDefinition(
                IndexMetadata.getDefaultInstance(),
                new ShardLifecycle(ShardId.getDefaultInstance(), new RefreshListeners()),
                Runnable::run);
        List<Boolean> endsReaders = new ArrayList<>();
        definition.beforeChange(endsReaders::add);
        definition.set(IndexMetadata.newBuilder()
                .setAnalysis(AnalysisSettings.newBuilder().setGeneration(1))
                .build());

        definition.applySoon(new OpenedShard(engine, null, null, -1));
        definition.applySoon(new OpenedShard(engine, null, null, -1));

        assertThat(endsReaders).containsExactly(false, true);
    }

    @Test
    void noReplayBeginsWithAnOldMapping() {
        SearchException failure = new SearchException(ErrorCode.CIRCUIT_BREAKING, "the worker has ended");
        ShardEngine engine = Reflection.newProxy(ShardEngine.class, (_, _, _) -> {
            throw failure;
        });
        EngineDefinition definition = new EngineDefinition(
                IndexMetadata.getDefaultInstance(),
                new ShardLifecycle(ShardId.getDefaultInstance(), new RefreshListeners()),
                Runnable::run);

        assertThatThrownBy(() -> definition.applyNow(new OpenedShard(engine, null, null, -1)))
                .isSameAs(failure);
    }
}
