/** Checks and copies a cluster once. */
@NullMarked
package io.diagon.migration.copy;

import org.jspecify.annotations.NullMarked;
