/** The endpoints for indices: creation, mappings, settings, aliases, analysis, recovery and maintenance. */
@NullMarked
package io.diagon.coordinator.api.index;

import org.jspecify.annotations.NullMarked;
