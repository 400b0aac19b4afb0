package io.diagon.error;

import io.diagon.protocol.common.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An error with its {@link ErrorCode}. Only the REST and gRPC layers convert it to a response. */
public final class SearchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient @Nullable Failure failure;
    private final int line;
    private final int column;

    public SearchException(ErrorCode code, String reason) {
        this(code, reason, 0, 0);
    }

    /** A parse error in a request body. Line and column start at 1; 0 if the position is unknown. */
    public SearchException(ErrorCode code, String reason, int line, int column) {
        super(reason, null, true, hasStackTrace(code));
        this.code = code;
        this.failure = null;
        this.line = line;
        this.column = column;
    }

    public SearchException(ErrorCode code, String reason, Throwable cause) {
        super(reason, cause, true, hasStackTrace(code));
        this.code = code;
        this.failure = null;
        this.line = 0;
        this.column = 0;
    }

    /** An ILLEGAL_ARGUMENT error. */
    public static SearchException invalid(String reason) {
        return new SearchException(ErrorCode.ILLEGAL_ARGUMENT, reason);
    }

    /** The same with a cause. */
    public static SearchException invalid(String reason, Throwable cause) {
        return new SearchException(ErrorCode.ILLEGAL_ARGUMENT, reason, cause);
    }

    /** An error whose cause is part of the response, also in a bulk item or from another node. */
    public static SearchException causedBy(SearchException cause, ErrorCode code, String reason) {
        return new SearchException(Failure.newBuilder()
                .setCode(code.number())
                .setReason(reason)
                .setCausedBy(cause.toFailure())
                .build());
    }

    /** A request that breaks this rule. */
    public static SearchException validation(String problem) {
        return validation(List.of(problem));
    }

    /** A request that breaks these rules. */
    public static SearchException validation(List<String> problems) {
        return validation(ErrorCode.ACTION_REQUEST_VALIDATION, problems);
    }

    /** Numbers the problems as OpenSearch does: {@code Validation Failed: 1: first;2: second;}. */
    public static SearchException validation(ErrorCode code, List<String> problems) {
        StringBuilder reason = new StringBuilder("Validation Failed: ");
        for (int i = 0; i < problems.size(); i++) {
            reason.append(i + 1).append(": ").append(problems.get(i)).append(';');
        }
        return new SearchException(code, reason.toString());
    }

    /** Creates the SEARCH_CONTEXT_MISSING error for an unknown or expired reader. */
    public static SearchException noSearchContext(String readerId) {
        return new SearchException(
                ErrorCode.SEARCH_CONTEXT_MISSING, "No search context found for id [" + readerId + "]");
    }

    /** Creates an INDEX_NOT_FOUND error with the name in its reason. */
    public static SearchException noSuchIndex(String name) {
        return new SearchException(ErrorCode.INDEX_NOT_FOUND, "no such index [" + name + "]");
    }

    /** Creates an INDEX_CLOSED error. Its reason is only "closed", and the index name is a separate field. */
    public static SearchException indexClosed(String name) {
        return new SearchException(Failure.newBuilder()
                .setCode(ErrorCode.INDEX_CLOSED.number())
                .setReason("closed")
                .setIndexName(name)
                .build());
    }

    /** An error that another node or the engine has reported. */
    public SearchException(Failure failure) {
        super(failure.getReason(), null, true, hasStackTrace(ErrorCode.of(failure.getCode())));
        this.code = ErrorCode.of(failure.getCode());
        this.failure = failure;
        this.line = 0;
        this.column = 0;
    }

    /**
     * A trace takes some kilobytes, and a request can have an error for each of its items. So only the errors of the
     * server have one.
     */
    private static boolean hasStackTrace(ErrorCode code) {
        return code.status() >= 500;
    }

    /** The code sets the HTTP status and the error type. It also marks retryable errors. */
    public ErrorCode code() {
        return code;
    }

    /** The line of a parse error in the request body, from 1; 0 if unknown. */
    public int line() {
        return line;
    }

    /** The column of a parse error; see {@link #line()}. */
    public int column() {
        return column;
    }

    /** The message that is sent to other nodes. */
    public Failure toFailure() {
        if (failure != null) {
            return failure;
        }
        String reason = getMessage();
        return Failure.newBuilder()
                .setCode(code.number())
                .setReason(reason == null ? code.type() : reason)
                .build();
    }
}
