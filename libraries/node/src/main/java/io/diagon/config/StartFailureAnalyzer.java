package io.diagon.config;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a node of the wrong version with a sentence instead of a stack trace. */
public final class StartFailureAnalyzer extends AbstractFailureAnalyzer<SearchException> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable root, SearchException cause) {
        return cause.code() == ErrorCode.UNSUPPORTED_FORMAT
                ? new FailureAnalysis(cause.toFailure().getReason(), null, cause)
                : null;
    }
}
