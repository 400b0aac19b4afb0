/**
 * Ingest pipelines: processors that change documents before they are routed to a shard.
 * {@link io.diagon.ingest.IngestPipelines} has the parsed pipelines of the cluster state.
 */
@NullMarked
package io.diagon.ingest;

import org.jspecify.annotations.NullMarked;
