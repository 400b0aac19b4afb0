/** Reads the changes of shards, for {@code _changes} and {@code _tail}. */
@NullMarked
package io.diagon.coordinator.core.changes;

import org.jspecify.annotations.NullMarked;
