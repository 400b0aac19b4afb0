/** Measures the gain of more data nodes, on one machine. */
@NullMarked
package io.diagon.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
