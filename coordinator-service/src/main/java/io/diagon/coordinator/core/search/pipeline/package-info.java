/** Search pipelines, which change the request, the results of the shards and the hits of a search. */
@NullMarked
package io.diagon.coordinator.core.search.pipeline;

import org.jspecify.annotations.NullMarked;
