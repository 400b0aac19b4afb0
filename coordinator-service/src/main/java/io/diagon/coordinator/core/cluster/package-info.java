/**
 * The coordinator's view of the cluster and its connections: the newest cluster state known from a master, a client for
 * the master and a client for the data nodes. It also selects the copies that serve a read, and rejects requests that
 * have crashed data nodes.
 *
 * <p>Entry points are {@link io.diagon.coordinator.core.cluster.ClusterStateWatcher},
 * {@link io.diagon.coordinator.core.cluster.NodeClient} and {@link io.diagon.coordinator.core.cluster.MasterClient}.
 * While no master responds, the last known state stays in use.
 */
@NullMarked
package io.diagon.coordinator.core.cluster;

import org.jspecify.annotations.NullMarked;
