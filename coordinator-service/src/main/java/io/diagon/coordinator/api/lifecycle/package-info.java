/**
 * Rollovers, data streams, resizes, and the policies that manage indices (ISM) and snapshots (SM). {@link
 * io.diagon.coordinator.api.lifecycle.PolicyJobs} runs the policies.
 */
@NullMarked
package io.diagon.coordinator.api.lifecycle;

import org.jspecify.annotations.NullMarked;
