/** The parts from which a type of aggregation is declared. */
@NullMarked
package io.diagon.dsl.aggregation.type;

import org.jspecify.annotations.NullMarked;
