/** Parses and writes the mappings of indices. */
@NullMarked
package io.diagon.dsl.mapping;

import org.jspecify.annotations.NullMarked;
