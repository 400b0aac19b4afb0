/** Writes to primaries and real-time reads. Entry point: {@link io.diagon.datanode.api.write.PrimaryWriter}. */
@NullMarked
package io.diagon.datanode.api.write;

import org.jspecify.annotations.NullMarked;
