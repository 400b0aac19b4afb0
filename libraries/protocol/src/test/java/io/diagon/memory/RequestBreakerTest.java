package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.ClusterSettings;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBreakerTest {
    @Test
    void allRequestsShareTheLimit() {
        RequestBreaker breaker = new RequestBreaker(() -> 3 << 20);
        try (RequestMemory first = breaker.open();
                RequestMemory second = breaker.open()) {
            first.add(2 << 20, "hits");
            assertThatThrownBy(() -> second.add((3 << 20) / 2, "hits"))
                    .isInstanceOfSatisfying(
                            SearchException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.CIRCUIT_BREAKING))
                    .hasMessage("[request] Data too large, data for [hits] would be [3670016/3.5mb],"
                            + " which is larger than the limit of [3145728/3mb]");
            first.close();
            second.add((3 << 20) / 2, "hits");
        }
        assertThat(breaker.usedBytes()).isZero();
        assertThat(breaker.tripped()).isEqualTo(1);
    }

    @Test
    void aClosedRequestHoldsNoAction() {
        RequestMemory request = new RequestBreaker(() -> 100).open();
        List<String> search = new ArrayList<>();
        WeakReference<Object> held = new WeakReference<>(search);
        request.part().onClose(search::clear);
        search = null;

        request.close();

        System.gc();
        assertThat(held.get()).isNull();
        Reference.reachabilityFence(request);
    }

    @Test
    void releasesPartsWithTheirRequest() {
        RequestBreaker breaker = new RequestBreaker(() -> 100);
        RequestMemory request = breaker.open();
        RequestMemory first = request.part();
        first.add(60, "first");
        first.close();
        RequestMemory second = request.part();
        second.add(60, "second");
        assertThat(breaker.usedBytes()).isEqualTo(60);
        request.close();
        assertThat(breaker.usedBytes()).isZero();
        assertThatThrownBy(() -> second.add(1, "late")).isInstanceOf(SearchException.class);
    }

    @ParameterizedTest
    @CsvSource({"60%, 600", "12.5%, 125", "0%, 0", "1kb, 1024", "2m, 2097152", "7b, 7"})
    void parsesPercentagesAndSizes(String value, long bytes) {
        assertThat(ClusterSettings.REQUEST_MEMORY.parse(value).of(1000)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "60", "101%", "-1%", "1x"})
    void rejectsInvalidLimits(String value) {
        assertThatThrownBy(() -> ClusterSettings.REQUEST_MEMORY.parse(value).of(1000))
                .isInstanceOf(SearchException.class);
    }
}
