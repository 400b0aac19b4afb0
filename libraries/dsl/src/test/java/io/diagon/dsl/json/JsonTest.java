package io.diagon.dsl.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.memory.RequestScope;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    private static long repeatedBytes(String name, String beforeNumbers) {
        return Json.repeatedBytes(
                ByteString.copyFromUtf8("{\"" + name + "\":" + beforeNumbers + "[" + "1,".repeat(5000) + "1]}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/* \" */"})
    void aLongNameMayRepeatForEachNumber(String comment) {
        assertThat(repeatedBytes("\\\"" + "n".repeat(10_000), comment)).isGreaterThan(5000L * 10_000);
    }

    @Test
    void aRequestSpendsEachCopyOfATree() {
        AtomicLong spent = new AtomicLong();
        RequestScope counting = new RequestScope() {
            @Override
            public void spend(long steps) {
                spent.addAndGet(steps);
            }
        };
        Json filter = Json.of("f".repeat(1000));

        counting.run(() -> assertThat(filter.toBytes()).isEqualTo(filter.toBytes()));

        assertThat(spent).hasValueGreaterThan(2000);
    }

    @Test
    void aVectorRepeatsLittle() {
        assertThat(repeatedBytes("vector", "")).isLessThan(100_000);
    }
}
