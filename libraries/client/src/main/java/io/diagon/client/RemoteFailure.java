package io.diagon.client;

import org.jspecify.annotations.Nullable;

/** A request to another cluster has failed. The message is for users, and has no credentials. */
public final class RemoteFailure extends RuntimeException {
    /** The status if there is no complete response. */
    public static final int NO_RESPONSE = 0;
    /** The status of a response above the limit of the client. */
    public static final int TOO_LARGE = 413;

    private final int status;

    public RemoteFailure(int status, String message) {
        this(status, message, null);
    }

    RemoteFailure(int status, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    /** An HTTP status, or {@link #NO_RESPONSE}. */
    public int status() {
        return status;
    }
}
