package io.diagon.spark;

import java.io.IOException;

/** The cluster has refused a request or a document. */
final class StatusException extends IOException {
    static final int TOO_MANY_REQUESTS = 429;

    private final int status;

    StatusException(int status, String response) {
        super("Diagon answered with the status [" + status + "] " + response);
        this.status = status;
    }

    int status() {
        return status;
    }

    /** Whether the same request may succeed later. */
    boolean isTransient() {
        return status == TOO_MANY_REQUESTS || (status >= 502 && status <= 504);
    }
}
