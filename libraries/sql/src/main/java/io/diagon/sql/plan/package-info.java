/** Turns a syntax tree into a plan of Calcite, and that into operators. */
@NullMarked
package io.diagon.sql.plan;

import org.jspecify.annotations.NullMarked;
