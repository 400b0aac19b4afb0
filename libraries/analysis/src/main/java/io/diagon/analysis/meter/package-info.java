/** Bounds the CPU time and the heap of Lucene's code, which has no limits of its own. */
@NullMarked
package io.diagon.analysis.meter;

import org.jspecify.annotations.NullMarked;
