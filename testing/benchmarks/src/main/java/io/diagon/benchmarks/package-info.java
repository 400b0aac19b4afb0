/** Options, directories and machine description, for all benchmarks. */
@NullMarked
package io.diagon.benchmarks;

import org.jspecify.annotations.NullMarked;
