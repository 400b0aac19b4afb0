package io.diagon.cluster.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.grpc.StatusRuntimeException;
import java.util.Arrays;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Turns the log of the product into the trace. An exception that no fault explains is a violation. */
final class ProductLog extends TurboFilter {
    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] values, Throwable thrown) {
        if (format != null && level.isGreaterOrEqual(Level.DEBUG)) {
            Throwable failure = thrown != null ? thrown : MessageFormatter.getThrowableCandidate(values);
            Simulation.print(level + " " + format, Simulation.isTraced() ? Arrays.toString(values) : "", thrown);
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof SearchException known && known.code() == ErrorCode.REPOSITORY) {
                    break;
                }
                if (isUnexplained(cause)) {
                    Scheduler.current().fail(new AssertionError(format + ": " + cause, failure));
                }
            }
        }
        return FilterReply.DENY;
    }

    private static boolean isUnexplained(Throwable cause) {
        return switch (cause) {
            case SearchException known -> known.code() == ErrorCode.CORRUPT_INDEX;
            case StatusRuntimeException _, CompletionException _, RejectedExecutionException _ -> false;
            default -> cause instanceof RuntimeException || cause instanceof Error;
        };
    }
}
