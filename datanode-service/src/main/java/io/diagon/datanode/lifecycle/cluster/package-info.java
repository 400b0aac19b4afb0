/**
 * The node as a member of the cluster: its identity, its connection to the master, and the reconciliation of its shards
 * with the cluster state.
 */
@NullMarked
package io.diagon.datanode.lifecycle.cluster;

import org.jspecify.annotations.NullMarked;
