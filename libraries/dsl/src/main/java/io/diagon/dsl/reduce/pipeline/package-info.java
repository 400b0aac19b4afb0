/** Computes pipeline aggregations from the reduced results of other aggregations. */
@NullMarked
package io.diagon.dsl.reduce.pipeline;

import org.jspecify.annotations.NullMarked;
