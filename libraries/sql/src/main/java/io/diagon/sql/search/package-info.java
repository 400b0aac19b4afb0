/** Indices as tables, and the searches that do a part of a plan in the engine. */
@NullMarked
package io.diagon.sql.search;

import org.jspecify.annotations.NullMarked;
