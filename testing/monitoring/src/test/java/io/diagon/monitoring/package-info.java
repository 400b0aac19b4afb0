/** Tests of the console, dashboards, alerts and runbooks, also against the metrics of a real cluster. */
@NullMarked
package io.diagon.monitoring;

import org.jspecify.annotations.NullMarked;
