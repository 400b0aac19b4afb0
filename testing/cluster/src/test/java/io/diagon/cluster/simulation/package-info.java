/**
 * Runs real masters and data nodes, with the native engine and real files, in virtual time. The network, Raft and the
 * faults are simulated, and depend on a seed only. This package checks promises, and has no rule of the product.
 */
@NullMarked
package io.diagon.cluster.simulation;

import org.jspecify.annotations.NullMarked;
