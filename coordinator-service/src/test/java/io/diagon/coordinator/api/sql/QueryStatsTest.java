package io.diagon.coordinator.api.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.sql.syntax.Language;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QueryStatsTest {
    @Test
    void aCountIsOfTheLastWholeMinute() {
        AtomicLong seconds = new AtomicLong();
        QueryStats stats = new QueryStats(() -> Instant.ofEpochSecond(seconds.get()), () -> 60);
        stats.countRequest(Language.SQL);
        stats.countFailure(Language.PPL, 400);
        assertThat(stats.values()).containsEntry("request_total", 1L).containsEntry("request_count", 0L);
        seconds.set(61);
        assertThat(stats.values())
                .containsEntry("request_count", 1L)
                .containsEntry("ppl_failed_request_count_cuserr", 1L);
        stats.countRequest(Language.SQL);
        seconds.set(181);
        assertThat(stats.values()).containsEntry("request_total", 2L).containsEntry("request_count", 0L);
    }
}
