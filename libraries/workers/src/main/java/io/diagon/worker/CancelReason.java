package io.diagon.worker;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;

/** Why the supervisor ends a request. */
public enum CancelReason {
    /** The client has gone. */
    DISCONNECT(ErrorCode.TASK_CANCELLED, "the client has closed the connection"),
    REQUESTED(ErrorCode.TASK_CANCELLED, "the task was cancelled"),
    DEADLINE(ErrorCode.TASK_CANCELLED, "the request has exceeded its time limit"),
    CPU(ErrorCode.CPU_LIMIT, "the request takes longer than its limit of CPU time"),
    MEMORY(ErrorCode.CIRCUIT_BREAKING, "the request needs more memory than its worker has"),
    /** Clients repeat a request with status 429, which would write its documents twice. */
    MEMORY_AFTER_WRITE(ErrorCode.WORKER_UNAVAILABLE, "the worker lacks memory, and writes may have been applied");

    private final ErrorCode code;
    private final String text;

    CancelReason(ErrorCode code, String text) {
        this.code = code;
        this.text = text;
    }

    /** The error for the sender of the request. */
    public SearchException toException() {
        return new SearchException(code, text);
    }
}
