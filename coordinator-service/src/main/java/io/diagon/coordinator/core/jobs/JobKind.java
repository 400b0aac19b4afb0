package io.diagon.coordinator.core.jobs;

import com.google.protobuf.ByteString;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import java.util.List;
import java.util.Optional;

/**
 * A kind of stored object that runs on a schedule. Its methods run in a worker. The runner commits their result, or
 * drops it. So a repetition of their own writes must do no harm.
 */
public interface JobKind {
    /** The kind of the stored objects. It has no slash. */
    String kind();

    /** When the job runs; empty: it is disabled or finished. */
    Optional<Timing> timing(Resource definition, JobState state);

    /** Evaluates a period. Throws {@link SearchException} if it cannot. */
    Result run(Resource definition, JobState state, Period period);

    /** The result of a period whose runs have failed. It must not repeat their work. */
    Result fail(Resource definition, JobState state, Period period, String reason);

    /** The last deliveries of a job whose definition is gone. */
    List<Delivery> end(String name, JobState state);

    /**
     * @param sinceMillis the first period ends after this time
     * @param delayMillis how long a run waits after the end of its period
     * @param catchesUp whether a late run can evaluate an earlier period
     * @param isDue whether the job has work that does not wait for its schedule
     */
    record Timing(Schedule schedule, long sinceMillis, long delayMillis, boolean catchesUp, boolean isDue) {}

    /** The end is the scheduled time of the run. */
    record Period(long startMillis, long endMillis) {}

    record Result(ByteString progress, List<Delivery> deliveries) {}

    /** The id of the job's state. */
    static String jobOf(String kind, String name) {
        return kind + '/' + name;
    }
}
