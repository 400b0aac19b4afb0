/**
 * The write-ahead log of a shard. Acknowledged operations survive a crash here until the engine has committed them.
 * Entry point: {@link io.diagon.datanode.storage.translog.Translog}.
 */
@NullMarked
package io.diagon.datanode.storage.translog;

import org.jspecify.annotations.NullMarked;
