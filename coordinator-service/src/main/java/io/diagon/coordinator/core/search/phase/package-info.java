/** The phases of a search. {@code SearchPhases} has their list. */
@NullMarked
package io.diagon.coordinator.core.search.phase;

import org.jspecify.annotations.NullMarked;
