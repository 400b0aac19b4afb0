/**
 * Repositories, snapshots and restores. Data nodes read and write the repositories, and the master orders their
 * operations.
 */
@NullMarked
package io.diagon.coordinator.api.snapshot;

import org.jspecify.annotations.NullMarked;
