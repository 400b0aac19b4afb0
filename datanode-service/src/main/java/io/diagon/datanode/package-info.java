/**
 * The data node: it holds shards, and indexes and searches them with the native engine. Entry point:
 * {@link io.diagon.datanode.DataNode}.
 */
@NullMarked
package io.diagon.datanode;

import org.jspecify.annotations.NullMarked;
