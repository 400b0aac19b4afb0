/** The gRPC services of the node. They only translate between messages and the domain. */
@NullMarked
package io.diagon.datanode.api.rpc;

import org.jspecify.annotations.NullMarked;
