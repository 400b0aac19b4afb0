package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.Setting;

/** Refuses a large table before the data nodes are asked for its statistics. */
final class CatLimits {
    private CatLimits() {}

    static void check(ClusterState state, Setting<Integer> setting, int requested) {
        int limit = setting.in(state.settings());
        if (limit > 0 && requested > limit) {
            throw new SearchException(
                    ErrorCode.RESPONSE_LIMIT,
                    "Too many indices or shards requested: [" + setting.name() + "] allows [" + limit + "], not ["
                            + requested + "]");
        }
    }
}
