/**
 * Parses and writes the definition of indices: mappings, settings, analysis and aliases. Sends the commands to the master that change
 * them.
 */
@NullMarked
package io.diagon.coordinator.core.index;

import org.jspecify.annotations.NullMarked;
