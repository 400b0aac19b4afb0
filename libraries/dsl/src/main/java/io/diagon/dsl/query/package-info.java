/** Parses queries: one method for each query type, grouped like the documentation of OpenSearch. */
@NullMarked
package io.diagon.dsl.query;

import org.jspecify.annotations.NullMarked;
