/** Reads the changes of shards, for {@code _changes}, {@code _tail} and rebuilds. */
@NullMarked
package io.diagon.coordinator.core.changes;

import org.jspecify.annotations.NullMarked;
