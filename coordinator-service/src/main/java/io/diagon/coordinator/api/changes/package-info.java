/** The feed of all writes and deletions: {@code _changes}. */
@NullMarked
package io.diagon.coordinator.api.changes;

import org.jspecify.annotations.NullMarked;
