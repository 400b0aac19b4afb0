/** Measures latency, throughput and resources of clusters on this machine. */
@NullMarked
package io.diagon.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
