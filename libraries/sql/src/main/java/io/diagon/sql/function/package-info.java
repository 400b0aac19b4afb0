/** The table of scalar functions, and the aggregates. */
@NullMarked
package io.diagon.sql.function;

import org.jspecify.annotations.NullMarked;
