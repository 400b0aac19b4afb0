package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.Sender;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteResult;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeGroupsTest {
    @AfterEach
    void removeLimit() {
        NativeShardEngine.limitMemory(0, 0);
    }

    @ParameterizedTest
    @CsvSource({"0.01, true, FAILED", "0.01, false, CREATED", "0.9, true, CREATED"})
    void theEngineKnowsTheShareOfItsThread(
            double share, boolean isEnforced, WriteResult.Outcome expected, @TempDir Path directory) {
        NativeShardEngine.limitMemory(500 << 20, 0);
        ShardConfig.Builder config = ShardConfig.newBuilder();
        config.getMappingBuilder().addPropertiesBuilder().setName("text").setType(FieldType.TEXT);
        WriteBatch.Builder batch = WriteBatch.newBuilder();
        batch.addOperationsBuilder()
                .setId("1")
                .setSource(ByteString.copyFromUtf8("{\"text\": \"" + "a ".repeat(1 << 20) + "\"}"));
        Sender sender = new Sender("user", "team", 1, share, isEnforced, true);

        try (ShardEngine engine = NativeShardEngine.open(directory, config.build())) {
            assertThat(CurrentUser.call(sender.key(), () -> engine.write(batch.build()))
                            .getResults(0)
                            .getOutcome())
                    .isEqualTo(expected);
        }
        assertThat(NativeGroups.memoryBytes("team")).isZero();
    }
}
