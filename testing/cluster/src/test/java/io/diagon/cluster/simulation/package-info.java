/**
 * Simulates a cluster in one thread and in virtual time. The rules of the master and of replication are the real ones. Clocks, disks, processes and
 * the network are simulated, and depend on a seed only.
 */
@NullMarked
package io.diagon.cluster.simulation;

import org.jspecify.annotations.NullMarked;
