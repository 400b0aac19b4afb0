/**
 * The shards on this node: their files, their lifecycle from opening to closing, and their maintenance. Entry point:
 * {@link io.diagon.datanode.storage.shard.IndexShard}.
 */
@NullMarked
package io.diagon.datanode.storage.shard;

import org.jspecify.annotations.NullMarked;
