/**
 * Replicates a shard from its primary to the other copies.
 * {@link io.diagon.datanode.lifecycle.replication.ReplicationTracker} and
 * {@link io.diagon.datanode.lifecycle.replication.ReplicaPosition} have the rules, without threads, clocks or network.
 * On the node of the primary, a {@link io.diagon.datanode.lifecycle.replication.PrimaryGroup} has two senders for each
 * copy, of the log and of views. On the node of the copy, a
 * {@link io.diagon.datanode.lifecycle.replication.ReplicaSession} applies what a sender sends.
 */
@NullMarked
package io.diagon.datanode.lifecycle.replication;

import org.jspecify.annotations.NullMarked;
