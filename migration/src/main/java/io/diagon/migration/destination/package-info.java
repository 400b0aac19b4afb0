/** Writes definitions and documents to Diagon, and records the progress. */
@NullMarked
package io.diagon.migration.destination;

import org.jspecify.annotations.NullMarked;
