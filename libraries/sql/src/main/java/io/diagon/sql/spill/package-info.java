/** Collections of rows that move to a file when the heap is short. One thread uses those of a query. */
@NullMarked
package io.diagon.sql.spill;

import org.jspecify.annotations.NullMarked;
