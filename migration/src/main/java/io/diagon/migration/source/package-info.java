/** Reads documents from a running cluster or from a snapshot. */
@NullMarked
package io.diagon.migration.source;

import org.jspecify.annotations.NullMarked;
