/** The operators. They count their memory, and stop when the query is cancelled. */
@NullMarked
package io.diagon.sql.run;

import org.jspecify.annotations.NullMarked;
