/** Disk space, durable file operations, and failures of the disk. */
@NullMarked
package io.diagon.datanode.base.disk;

import org.jspecify.annotations.NullMarked;
