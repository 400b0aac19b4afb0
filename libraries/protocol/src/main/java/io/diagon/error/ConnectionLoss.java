package io.diagon.error;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;

/**
 * Tells whether a call failed because its connection broke during the call, as it does when the process of the node dies. Connections that could
 * not be opened, or that were closed regularly, do not count.
 */
public final class ConnectionLoss {
    /** The description that gRPC uses when the peer closed the connection without an HTTP/2 GOAWAY. */
    private static final String CLOSED = "Network closed";
    /** Failures before the call was sent. */
    private static final List<Class<? extends IOException>> NOT_SENT = List.of(
            ConnectException.class,
            NoRouteToHostException.class,
            UnknownHostException.class,
            ClosedChannelException.class);

    private ConnectionLoss() {}

    /** @param failure the failure of the call, or an exception that has it as a cause */
    public static boolean duringCall(Throwable failure) {
        boolean broken = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StatusRuntimeException call) {
                Status status = call.getStatus();
                if (status.getCode() != Status.Code.UNAVAILABLE) {
                    return false;
                }
                String description = status.getDescription();
                broken = description != null && description.startsWith(CLOSED);
            } else if (cause instanceof IOException transport) {
                return NOT_SENT.stream().noneMatch(kind -> kind.isInstance(transport));
            }
        }
        return broken;
    }
}
