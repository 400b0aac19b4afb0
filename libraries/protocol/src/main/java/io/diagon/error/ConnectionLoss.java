package io.diagon.error;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;

/**
 * Tells whether a call failed because its connection broke during the call, as it does when the process of the node
 * dies. Connections that could not be opened, or that were closed regularly, do not count.
 */
public final class ConnectionLoss {
    /** The description that gRPC uses when the peer closed the connection without an HTTP/2 GOAWAY. */
    private static final String CLOSED = "Network closed";

    private ConnectionLoss() {}

    /**
     * Whether no connection was opened, so that the call can not have been sent. The address of a deleted pod has no
     * route, and refuses nothing.
     */
    public static boolean beforeConnecting(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException) {
                return true;
            }
        }
        return false;
    }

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
                return !beforeConnecting(transport) && !(transport instanceof ClosedChannelException);
            }
        }
        return broken;
    }
}
