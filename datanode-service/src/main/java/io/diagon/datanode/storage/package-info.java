/** The files of the node: shards, their translogs, and repositories. This level knows no other node. */
@NullMarked
package io.diagon.datanode.storage;

import org.jspecify.annotations.NullMarked;
