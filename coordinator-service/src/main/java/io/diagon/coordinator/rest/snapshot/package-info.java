/** The endpoints of repositories and snapshots. */
@NullMarked
package io.diagon.coordinator.rest.snapshot;

import org.jspecify.annotations.NullMarked;
