/**
 * Reads the columns that shards return, and merges their groups. It works on arrays of longs, and makes objects only
 * for the rows of the result.
 */
@NullMarked
package io.diagon.sql.table;

import org.jspecify.annotations.NullMarked;
