/** Metrics that all services report, and the Prometheus format. */
@NullMarked
package io.diagon.metrics;

import org.jspecify.annotations.NullMarked;
