/** Parses {@code query_string} and {@code simple_query_string}: their parameters and the syntax of their text. */
@NullMarked
package io.diagon.dsl.querystring;

import org.jspecify.annotations.NullMarked;
