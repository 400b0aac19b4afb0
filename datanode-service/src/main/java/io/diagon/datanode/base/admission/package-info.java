/** Limits that protect the node from overload: bounded thread pools, and the memory of requests and responses. */
@NullMarked
package io.diagon.datanode.base.admission;

import org.jspecify.annotations.NullMarked;
