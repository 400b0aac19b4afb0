package io.diagon.ingest.processors;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;

/** Creates the errors of processors. */
final class Errors {
    private Errors() {}

    static SearchException causedBy(String reason, ErrorCode code, Exception cause) {
        SearchException reported = new SearchException(code, String.valueOf(cause.getMessage()));
        return SearchException.causedBy(reported, ErrorCode.ILLEGAL_ARGUMENT, reason);
    }
}
