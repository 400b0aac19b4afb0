/**
 * Takes a node out of the cluster without failing requests. Entry point:
 * {@link io.diagon.datanode.shutdown.NodeShutdown}.
 */
@NullMarked
package io.diagon.datanode.shutdown;

import org.jspecify.annotations.NullMarked;
