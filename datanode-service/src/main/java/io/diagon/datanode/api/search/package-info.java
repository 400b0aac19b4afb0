/**
 * The query, fetch and statistics phases on the shards of this node. Entry point:
 * {@link io.diagon.datanode.api.search.QueryPhase}.
 */
@NullMarked
package io.diagon.datanode.api.search;

import org.jspecify.annotations.NullMarked;
