/**
 * Makes the threads, clocks and randomness of a JVM follow from a seed.
 */
@NullMarked
package io.diagon.cluster.simulation.jvm;

import org.jspecify.annotations.NullMarked;
