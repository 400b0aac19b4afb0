package io.diagon.coordinator.core.search.model;

import io.diagon.protocol.search.ProfiledPart;
import io.diagon.protocol.search.ShardFetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Where a shard spent its time.
 *
 * @param queried has the profile of the query phase
 * @param fetched of each request of the fetch phase
 */
public record ShardProfile(ShardQueryResult queried, List<ProfiledPart> fetched) {
    /** @param fetched by the ordinal of the shard */
    public static List<ShardProfile> of(List<ShardQueryResult> shards, Map<Integer, List<ProfiledPart>> fetched) {
        return shards.stream()
                .filter(shard -> shard.response().hasProfile())
                .map(shard -> {
                    List<ProfiledPart> parts =
                            new ArrayList<>(fetched.getOrDefault(shard.shard().ordinal(), List.of()));
                    ShardFetchResponse withHits = shard.response().getFetched();
                    if (withHits.hasProfile()) {
                        parts.add(withHits.getProfile());
                    }
                    return new ShardProfile(shard, parts);
                })
                .toList();
    }
}
