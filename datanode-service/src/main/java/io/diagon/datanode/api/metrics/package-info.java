/**
 * The metrics and statistics of the node. {@link io.diagon.datanode.api.metrics.NodeMetrics} has the timers and
 * counters that the code writes to, {@link io.diagon.datanode.api.metrics.NodeGauges} the values that are read at each
 * scrape, and {@link io.diagon.datanode.api.metrics.OpenSearchMetrics} the same values under OpenSearch's names.
 */
@NullMarked
package io.diagon.datanode.api.metrics;

import org.jspecify.annotations.NullMarked;
