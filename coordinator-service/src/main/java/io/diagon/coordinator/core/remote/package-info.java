/** Calls of the coordinators of other clusters. */
@NullMarked
package io.diagon.coordinator.core.remote;

import org.jspecify.annotations.NullMarked;
