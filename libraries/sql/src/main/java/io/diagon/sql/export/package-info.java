/** Streams the matches of a search, or the result of a query, as Arrow or NDJSON. */
@NullMarked
package io.diagon.sql.export;

import org.jspecify.annotations.NullMarked;
