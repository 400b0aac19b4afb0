/**
 * Parses the query DSL of OpenSearch into the protobuf messages that shards execute. Unknown parameters are rejected
 * with their name and position. This package has what all parsers share. Each package uses only those after it:
 * {@code search}, {@code aggregation}, {@code query}, {@code querystring}, and this one. CONTRIBUTING.md lists what a
 * new query type needs.
 */
@NullMarked
package io.diagon.dsl;

import org.jspecify.annotations.NullMarked;
