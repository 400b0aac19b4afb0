package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.diagon.protocol.cluster.UpdateAliasesCommand;
import io.diagon.protocol.mapping.FieldMapping;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageHeapTest {
    @ParameterizedTest
    @CsvSource({"é, 1", "Ā, 2", "語, 2"})
    void aTextCountsWithTheWidthOfItsCharacters(String last, int width) {
        int length = 100_000;
        var action = UpdateAliasesCommand.Action.newBuilder()
                .setAlias("x".repeat(length) + last)
                .build();

        assertThat(MessageHeap.of(action) - action.getSerializedSize()).isCloseTo(width * length, within(1000L));
    }

    @Test
    void aHugeTextCountsTheBufferThatEncodesIt() {
        FieldMapping field =
                FieldMapping.newBuilder().setName("x".repeat(1 << 20)).build();

        assertThat(MessageHeap.of(field)).isGreaterThan(4 << 20);
    }

    @Test
    void aShortListCountsItsEmptyPlaces() {
        FieldMapping plain = FieldMapping.newBuilder().setName("a").build();
        FieldMapping withList = FieldMapping.newBuilder().addCopyTo("a").build();

        assertThat(MessageHeap.of(withList)).isGreaterThan(MessageHeap.of(plain) + 10 * Integer.BYTES);
    }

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
