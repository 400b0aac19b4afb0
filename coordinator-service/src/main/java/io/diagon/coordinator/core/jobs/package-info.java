/** Periodic work of the cluster, such as that of policies. */
@NullMarked
package io.diagon.coordinator.core.jobs;

import org.jspecify.annotations.NullMarked;
