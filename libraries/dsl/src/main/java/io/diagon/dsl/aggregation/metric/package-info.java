/** The aggregations without buckets. Each declaration parses, merges and writes its type. */
@NullMarked
package io.diagon.dsl.aggregation.metric;

import org.jspecify.annotations.NullMarked;
