package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.datanode.base.recovery.RecoveryProgress;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.error.SearchException;
import io.diagon.master.index.ClusterSettingsChange;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.testing.Suite;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The master rejects random values of settings with status 400, or data nodes can open an index with them. */
class RandomSettingsTest {
    private static final int VALUES = 60;
    private static final int INDICES = 60;
    private static final List<String> WORDS = List.of(
            "",
            " ",
            "true",
            "false",
            "TRUE",
            "all",
            "none",
            "primaries",
            "replicas",
            "new_primaries",
            "always",
            "request",
            "async",
            "default",
            "zlib",
            "best_compression",
            "BM25",
            "0-1",
            "1-all",
            "2-1",
            "day",
            "day,title",
            "title",
            "desc",
            "asc,desc",
            "_first",
            "max",
            "NaN",
            "Infinity",
            "85%",
            "101%",
            "0.5",
            ".5",
            "1e3",
            "0x1p3",
            "+a,-b*",
            "-",
            "*");
    private static final List<String> NUMBERS = List.of(
            "0",
            "00",
            "1",
            "-1",
            "-2",
            "5",
            "+7",
            "56",
            "100",
            "1000",
            "1.5",
            "2147483647",
            "2147483648",
            "9223372036854775807",
            "99999999999999999999");
    private static final List<String> UNITS = List.of(
            "", "", "", "nanos", "micros", "ms", "s", " s", "m", "M", "h", "d", "w", "b", "kb", "K", "mb", "gb", "tb",
            "pb", "%");

    private final long seed = Suite.seed();
    private final Random random = new Random(seed);

    @TempDir
    Path data;

    @Test
    void dataNodesOpenEveryIndexThatTheMasterAccepts() {
        Map<String, List<String>> accepted = new HashMap<>();
        for (Setting<?> setting : IndexSettings.catalogue().all()) {
            List<String> values = random.ints(VALUES, 0, Integer.MAX_VALUE)
                    .mapToObj(any -> value())
                    .filter(value -> create(Map.of(setting.name(), value)).isPresent())
                    .toList();
            accepted.put(setting.name(), values);
        }
        assertThat(accepted.values().stream().filter(List::isEmpty).count())
                .as("settings that take nothing that was drawn, seed %d", seed)
                .isLessThan(accepted.size() / 2);
        int opened = 0;
        for (int i = 0; i < INDICES; i++) {
            Map<String, String> settings = new HashMap<>();
            accepted.forEach((name, values) -> {
                if (!values.isEmpty() && random.nextBoolean()) {
                    settings.put(name, values.get(random.nextInt(values.size())));
                }
            });
            Optional<IndexMetadata> index = create(settings);
            if (index.isPresent()) {
                open(index.get(), "index-" + i);
                opened++;
            }
        }
        assertThat(opened).as("seed %d", seed).isPositive();
    }

    @Test
    void acceptedClusterSettingsCanBeRead() {
        for (Setting<?> setting : ClusterSettings.catalogue().all()) {
            for (int i = 0; i < VALUES; i++) {
                String value = value();
                UpdateClusterSettingsCommand command = UpdateClusterSettingsCommand.newBuilder()
                        .putTransient(setting.name(), value)
                        .build();
                if (decided(
                                setting.name() + "=" + value,
                                () -> ClusterSettingsChange.update(ClusterState.UNKNOWN, command))
                        .isPresent()) {
                    assertThat((Object) setting.in(Map.of(setting.name(), value)))
                            .isEqualTo(setting.parse(value));
                }
            }
        }
    }

    @Test
    void opensIndicesWithSettingsOfEarlierVersions() {
        IndexMetadata index = create(Map.of()).orElseThrow().toBuilder()
                .putSettings("index.refresh_interval", "1.5s")
                .putSettings("index.translog.flush_threshold_size", "much")
                .putSettings("index.merge.policy.max_merged_segment", "1.5gb")
                .build();

        open(index, "old");
    }

    private String value() {
        return random.nextInt(3) == 0 ? one(WORDS) : one(NUMBERS) + one(UNITS);
    }

    private String one(List<String> texts) {
        return texts.get(random.nextInt(texts.size()));
    }

    /** Creates an index. Returns nothing if the master rejects it. */
    private Optional<IndexMetadata> create(Map<String, String> settings) {
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName("drawn")
                .setMapping(IndexMapping.newBuilder()
                        .addProperties(FieldMapping.newBuilder().setName("day").setType(FieldType.DATE))
                        .addProperties(
                                FieldMapping.newBuilder().setName("title").setType(FieldType.KEYWORD)))
                .putAllSettings(settings)
                .build();
        return decided(settings, () -> IndexCreation.create(ClusterState.UNKNOWN, command, "uuid", 1))
                .flatMap(decision -> ClusterStateBuilder.apply(
                                ClusterState.UNKNOWN,
                                RecordBatch.newBuilder()
                                        .addAllRecords(decision.records())
                                        .build(),
                                1)
                        .indexByUuid("uuid"));
    }

    private Optional<Decision> decided(Object what, Supplier<Decision> decider) {
        try {
            return Optional.of(decider.get());
        } catch (SearchException refused) {
            assertThat(refused.code().status()).as("%s, seed %d", what, seed).isEqualTo(400);
            return Optional.empty();
        }
    }

    private void open(IndexMetadata index, String directory) {
        ShardId id = ShardId.newBuilder()
                .setIndexName(index.getName())
                .setIndexUuid(index.getUuid())
                .build();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        IndexShard shard = new IndexShard(
                id,
                new ShardStore(data.resolve(directory)),
                index,
                new ShardAssignment("allocation", 1, "cluster", true, false, false, false),
                new RecoveryProgress(id, "allocation", true),
                Runnable::run,
                (failed, cause) -> failure.set(cause));
        shard.open(
                index,
                true,
                (of, needed) -> needed,
                (opening, _, _, config) ->
                        new NativeEngines().open(opening.store().engine(opening.key()), config),
                ShardObserver.NONE);
        assertThat(failure.get())
                .as("%s, seed %d", index.getSettingsMap(), seed)
                .isNull();
        assertThat(shard.state()).isEqualTo(ShardState.STARTED);
        shard.close(false);
    }
}
