/** The requests of other nodes, and the metrics. */
@NullMarked
package io.diagon.datanode.api;

import org.jspecify.annotations.NullMarked;
