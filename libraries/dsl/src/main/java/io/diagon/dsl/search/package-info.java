/** Parses the body and the URL parameters of a search request, with its sort, highlight and {@code _source} options. */
@NullMarked
package io.diagon.dsl.search;

import org.jspecify.annotations.NullMarked;
