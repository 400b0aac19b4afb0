/** The most expensive searches, as in OpenSearch's plugin Query Insights, and the slow logs. */
@NullMarked
package io.diagon.coordinator.api.insights;

import org.jspecify.annotations.NullMarked;
