/** Parses aggregation requests. The package {@code reduce} merges their results. */
@NullMarked
package io.diagon.dsl.aggregation;

import org.jspecify.annotations.NullMarked;
