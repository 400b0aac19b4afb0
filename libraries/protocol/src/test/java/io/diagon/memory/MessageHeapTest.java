package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.protocol.cluster.UpdateAliasesCommand;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class MessageHeapTest {
    @Test
    void refusesAHugeMessageWithoutEncodingIt() {
        var action = UpdateAliasesCommand.Action.newBuilder()
                .setAlias("x".repeat(60_000))
                .build();
        var command = UpdateAliasesCommand.newBuilder()
                .addAllActions(Collections.nCopies(50_000, action))
                .build();
        assertThatThrownBy(() -> MessageHeap.charge(command, MemoryAccount.ofDefinition(), "<command>"))
                .hasMessageContaining("Data too large");
    }
}
