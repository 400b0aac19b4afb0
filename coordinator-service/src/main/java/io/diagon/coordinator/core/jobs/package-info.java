/** Periodic work: that of the cluster, such as policies, and the jobs that run for a user. */
@NullMarked
package io.diagon.coordinator.core.jobs;

import org.jspecify.annotations.NullMarked;
