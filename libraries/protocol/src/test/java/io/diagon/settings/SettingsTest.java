package io.diagon.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers are those of OpenSearch 3.8. */
class SettingsTest {
    @ParameterizedTest
    @CsvSource({
        "index.refresh_interval, 90s",
        "index.refresh_interval, 0",
        "index.refresh_interval, -1",
        "index.refresh_interval, 10 S",
        "index.refresh_interval, 9223372036854775807d",
        "index.translog.sync_interval, 100ms",
        "index.translog.flush_threshold_size, 1k",
        "index.translog.flush_threshold_size, 10 MB",
        "index.translog.retention.size, -1",
        "index.merge.policy.max_merged_segment, 0",
        "index.max_result_window, +5",
        "index.max_result_window, 007",
        "index.translog.durability, ASYNC",
        "index.auto_expand_replicas, 0-all",
        "index.write.wait_for_active_shards, all",
        "index.routing.allocation.enable, New_Primaries",
        "index.routing.allocation.require._ip, 10.0.*",
        "index.routing.allocation.exclude.zone, ''",
        "index.similarity.default.type, BM25",
        "index.codec, zlib",
    })
    void acceptsIndexSetting(String name, String value) {
        IndexSettingRules.checkNew(Map.of(name, value));
    }

    @ParameterizedTest
    @CsvSource({
        "index.refresh_interval, 1.5s, 'failed to parse [1.5s], fractional time values are not supported'",
        "index.refresh_interval, -1s, 'failed to parse value [-1s] for setting [index.refresh_interval], "
                + "must be >= [-1]'",
        "index.refresh_interval, -2s, failed to parse setting [index.refresh_interval] with value [-2s] "
                + "as a time value: negative durations are not supported",
        "index.refresh_interval, 1M, failed to parse setting [index.refresh_interval] with value [1M] as "
                + "a time value: unit is missing or unrecognized",
        "index.refresh_interval, 1_0s, failed to parse [1_0s]",
        "index.translog.sync_interval, 0, 'failed to parse value [0] for setting "
                + "[index.translog.sync_interval], must be >= [100ms]'",
        "index.unassigned.node_left.delayed_timeout, 1.5m, 'failed to parse [1.5m], "
                + "fractional time values are not supported'",
        "index.translog.flush_threshold_size, 5, failed to parse setting "
                + "[index.translog.flush_threshold_size] with value [5] as a size in bytes: unit is missing or "
                + "unrecognized",
        "index.translog.flush_threshold_size, 55b, 'failed to parse value [55b] for setting "
                + "[index.translog.flush_threshold_size], must be >= [56b]'",
        "index.translog.flush_threshold_size, 1e3b, Failed to parse value [1e3b] for setting "
                + "[index.translog.flush_threshold_size]",
        "index.merge.policy.max_merged_segment, 9000pb, failed to parse setting "
                + "[index.merge.policy.max_merged_segment] with value [9000pb] as a size in bytes",
        "index.max_result_window, 0, Failed to parse value [0] for setting [index.max_result_window] must be >= 1",
        "index.max_result_window, 2147483648, Failed to parse value [2147483648] for setting [index.max_result_window]",
        "index.number_of_shards, 1025, Failed to parse value [1025] for setting [index.number_of_shards] "
                + "must be <= 1024",
        "index.requests.cache.enable, TRUE, Failed to parse value [TRUE] as only [true] or [false] are allowed.",
        "index.auto_expand_replicas, 1-0, '[index.auto_expand_replicas] minReplicas must be =< "
                + "maxReplicas but wasn''t 1 > 0'",
        "index.auto_expand_replicas, x, failed to parse [index.auto_expand_replicas] from value: [x] at index -1",
        "index.write.wait_for_active_shards, ALL, cannot parse ActiveShardCount[ALL]",
        "index.routing.rebalance.enable, x, Illegal rebalance.enable value [X]",
        "index.routing.allocation.require._ip, a_b, invalid IP address [a_b] for "
                + "[index.routing.allocation.require._ip]",
        "index.codec, foo, 'unknown value for [index.codec] must be one of [default, lucene_default, lz4, "
                + "best_compression, zlib, zstd, zstd_no_dict] but was: foo'",
    })
    void rejectsIndexSetting(String name, String value, String why) {
        assertThatThrownBy(() -> IndexSettingRules.checkNew(Map.of(name, value)))
                .isInstanceOfSatisfying(
                        SearchException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.ILLEGAL_ARGUMENT))
                .hasMessage(why);
    }

    @ParameterizedTest
    @CsvSource({
        "indices.recovery.max_bytes_per_sec, 40mb, ",
        "indices.recovery.max_bytes_per_sec, -1, ",
        "indices.recovery.max_bytes_per_sec, x, failed to parse setting "
                + "[indices.recovery.max_bytes_per_sec] with value [x] as a size in bytes: unit is missing or "
                + "unrecognized",
        "search.max_buckets, 0, ",
        "search.max_buckets, -1, Failed to parse value [-1] for setting [search.max_buckets] must be >= 0",
        "action.auto_create_index, '+a,-b*', ",
        "action.auto_create_index, '+', 'Can''t parse [+] for setting [action.auto_create_index] must "
                + "contain an index name after [+]'",
        "cluster.routing.allocation.disk.watermark.low, 0.85, ",
        "cluster.routing.allocation.disk.watermark.low, 101%, "
                + "failed to parse setting [cluster.routing.allocation.disk.watermark.low] with value [101%] as a "
                + "size in bytes: unit is missing or unrecognized",
        "cluster.routing.allocation.balance.shard, NaN, Failed to parse value [NaN] for setting "
                + "[cluster.routing.allocation.balance.shard] must be >= 0.0",
        "cluster.routing.allocation.awareness.force.zone.values, 'a,b', ",
        "cluster.foo, 1, 'setting [cluster.foo], not recognized'",
    })
    void validatesClusterSettings(String name, String value, @Nullable String why) {
        if (why == null) {
            ClusterSettings.check(name, value);
        } else {
            assertThatThrownBy(() -> ClusterSettings.check(name, value)).hasMessage(why);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "index.refresh_interval, 1.5s",
        "index.translog.flush_threshold_size, 1.5gb",
        "index.unassigned.node_left.delayed_timeout, 1.5m",
        "index.max_result_window, many",
        "index.blocks.write, yes",
    })
    void ignoresAnInvalidStoredValue(String name, String stored) {
        Setting<?> setting = IndexSettings.catalogue().find(name).orElseThrow();

        assertThat((Object) setting.in(Map.of(name, stored))).isEqualTo(setting.in(Map.of()));
    }

    @Test
    void longDurationsDoNotOverflow() {
        assertThat(TimeValues.parse("9223372036854775807d", "any")).isGreaterThan(Duration.ofDays(100_000));
    }
}
