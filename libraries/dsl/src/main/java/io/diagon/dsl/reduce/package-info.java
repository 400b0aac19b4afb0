/**
 * Merges the partial aggregation results of the shards, and writes them into the response. AggregationReducer picks the
 * merger of an aggregation type. The order in which shards answer does not change the result.
 */
@NullMarked
package io.diagon.dsl.reduce;

import org.jspecify.annotations.NullMarked;
