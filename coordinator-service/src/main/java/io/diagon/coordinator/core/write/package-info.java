/**
 * Bulk requests and single writes. Each operation is routed to its shard; the operations for one node go to it in one
 * call; the results are returned in the order of the request.
 *
 * <p>The entry point is {@link io.diagon.coordinator.core.write.BulkExecutor}. It also explains how a write survives
 * that its primary moves to another node.
 */
@NullMarked
package io.diagon.coordinator.core.write;

import org.jspecify.annotations.NullMarked;
