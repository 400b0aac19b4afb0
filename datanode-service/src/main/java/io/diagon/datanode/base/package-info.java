/** The lowest level: settings, threads, limits and formats. It knows no shard. */
@NullMarked
package io.diagon.datanode.base;

import org.jspecify.annotations.NullMarked;
