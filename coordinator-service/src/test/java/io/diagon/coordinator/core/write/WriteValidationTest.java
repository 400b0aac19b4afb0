package io.diagon.coordinator.core.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.write.WriteOperation;
import org.junit.jupiter.api.Test;

class WriteValidationTest {
    @Test
    void aRoutingIsNoLongerThanATerm() {
        WriteOperation.Builder write = WriteOperation.newBuilder().setId("1");

        assertThat(WriteValidation.check(write.setRouting("x".repeat(32_766)).build(), "a"))
                .isEmpty();
        assertThat(WriteValidation.check(write.setRouting("x".repeat(32_767)).build(), "a"))
                .isPresent();
    }
}
