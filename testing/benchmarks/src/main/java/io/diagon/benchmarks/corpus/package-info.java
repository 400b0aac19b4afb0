/** The documents of the benchmarks, and words to search for. */
@NullMarked
package io.diagon.benchmarks.corpus;

import org.jspecify.annotations.NullMarked;
