/** Measures the ranking quality with relevance judgments, and compares it with runs of another engine. */
@NullMarked
package io.diagon.benchmarks.quality;

import org.jspecify.annotations.NullMarked;
