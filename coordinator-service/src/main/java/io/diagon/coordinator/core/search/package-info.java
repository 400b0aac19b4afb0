/**
 * The search phases (plan, query, reduce, fetch), and reads of documents by id. All of them send their requests to
 * shards through {@link io.diagon.coordinator.core.search.ShardFanOut}. A shard that fails on every copy is reported as
 * a failed shard. Points in time and scrolls are searches on readers that stay open.
 *
 * <p>The entry point of searches is {@link io.diagon.coordinator.core.search.Searches}.
 */
@NullMarked
package io.diagon.coordinator.core.search;

import org.jspecify.annotations.NullMarked;
