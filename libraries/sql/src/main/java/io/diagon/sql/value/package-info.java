/** The types of values, their conversions and their order. */
@NullMarked
package io.diagon.sql.value;

import org.jspecify.annotations.NullMarked;
