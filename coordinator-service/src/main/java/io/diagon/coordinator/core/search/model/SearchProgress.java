package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * The shards that have answered the query phase so far. It lacks those that were asked twice. Immutable.
 *
 * @param totalHits of these shards
 * @param aggregations the input of a reduce
 */
public record SearchProgress(SearchPlan plan, int shards, long totalHits, List<List<ByteString>> aggregations) {}
