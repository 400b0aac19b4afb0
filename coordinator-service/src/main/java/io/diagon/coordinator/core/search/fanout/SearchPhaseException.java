package io.diagon.coordinator.core.search.fanout;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.List;

/** A search that fails because of its shards, OpenSearch's {@code search_phase_execution_exception}. */
public final class SearchPhaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String phase;
    private final transient List<ShardFailure> failures;

    /** @param phase query, fetch or dfs */
    public SearchPhaseException(String phase, String reason, List<ShardFailure> failures) {
        super(reason);
        this.phase = phase;
        this.failures = List.copyOf(failures);
    }

    /** The results of the shards cannot be merged. */
    public SearchPhaseException(String phase, SearchException cause) {
        super("", cause);
        this.phase = phase;
        this.failures = List.of();
    }

    /** The name of the failed phase, such as {@code query}, {@code fetch} or {@code create_pit}. */
    public String phase() {
        return phase;
    }

    /** The shard failures that made the phase fail. */
    public List<ShardFailure> failures() {
        return failures;
    }

    /** The error of a request whose response has no list of shard failures. */
    public SearchException ofFirstShard() {
        return failures.isEmpty()
                ? new SearchException(ErrorCode.SEARCH_PHASE_EXECUTION, "all shards failed", this)
                : new SearchException(failures.getFirst().failure());
    }

    /** The HTTP status: that of a shard failure, and one of 500 or more if there is any. */
    public int status() {
        if (getCause() instanceof SearchException cause) {
            return cause.code().status();
        }
        int status = failures.isEmpty() ? ErrorCode.SEARCH_PHASE_EXECUTION.status() : 0;
        for (ShardFailure failure : failures) {
            int own = failure.code().status();
            if (status == 0 || own >= 500) {
                status = own;
            }
        }
        return status;
    }
}
