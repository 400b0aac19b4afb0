/** Rollovers, and the policies that manage indices (ISM) and snapshots (SM). Entry point: {@link io.diagon.coordinator.lifecycle.PolicyScheduler}. */
@NullMarked
package io.diagon.coordinator.lifecycle;

import org.jspecify.annotations.NullMarked;
