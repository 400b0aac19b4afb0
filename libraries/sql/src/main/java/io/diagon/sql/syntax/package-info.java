/** Turns the text of a query into a tree. */
@NullMarked
package io.diagon.sql.syntax;

import org.jspecify.annotations.NullMarked;
