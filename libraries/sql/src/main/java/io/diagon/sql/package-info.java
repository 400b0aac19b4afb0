/** SQL. A text becomes a syntax tree, a plan of Apache Calcite, and then searches with operators for the rest. */
@NullMarked
package io.diagon.sql;

import org.jspecify.annotations.NullMarked;
