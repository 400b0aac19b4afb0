/**
 * Takes snapshots of the primaries on this node, fills new primaries from snapshots or other shards, and searches
 * remote snapshots.
 */
@NullMarked
package io.diagon.datanode.lifecycle.snapshot;

import org.jspecify.annotations.NullMarked;
