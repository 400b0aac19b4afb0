/**
 * Resolves index expressions. Parses and writes the settings, analysis and aliases of indices, and sends the commands
 * that change them to the master.
 */
@NullMarked
package io.diagon.coordinator.core.index;

import org.jspecify.annotations.NullMarked;
