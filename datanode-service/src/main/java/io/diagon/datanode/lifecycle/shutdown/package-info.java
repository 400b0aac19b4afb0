/**
 * Takes a node out of the cluster without failing requests. Entry point:
 * {@link io.diagon.datanode.lifecycle.shutdown.NodeShutdown}.
 */
@NullMarked
package io.diagon.datanode.lifecycle.shutdown;

import org.jspecify.annotations.NullMarked;
