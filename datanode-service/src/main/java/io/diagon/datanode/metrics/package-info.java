/**
 * The metrics and statistics of the node. {@link io.diagon.datanode.metrics.NodeMetrics} has the timers and counters
 * that the code writes to, {@link io.diagon.datanode.metrics.NodeGauges} the values that are read at each scrape, and
 * {@link io.diagon.datanode.metrics.OpenSearchMetrics} the same values under OpenSearch's names.
 */
@NullMarked
package io.diagon.datanode.metrics;

import org.jspecify.annotations.NullMarked;
