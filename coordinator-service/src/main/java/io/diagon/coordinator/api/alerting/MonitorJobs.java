package io.diagon.coordinator.api.alerting;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.RestSecurity;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.MonitorProgress;
import io.diagon.protocol.worker.ForwardedUser;
import io.diagon.script.ScriptThreads;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** Runs monitors on their schedules, with the present permissions of their last editors. Thread-safe. */
@Component
final class MonitorJobs implements JobKind {
    private final ClusterStateWatcher watcher;
    private final Channels channels;
    private final Secrets secrets;
    private final Optional<RestSecurity> security;
    private final LocalRequests requests;
    private final RequestBreaker breaker;
    private final ScriptThreads threads;
    private final InstantSource clock;

    MonitorJobs(
            ClusterStateWatcher watcher,
            Channels channels,
            Secrets secrets,
            Optional<RestSecurity> security,
            LocalRequests requests,
            RequestBreaker breaker,
            ScriptThreads threads,
            InstantSource clock) {
        this.watcher = watcher;
        this.channels = channels;
        this.secrets = secrets;
        this.security = security;
        this.requests = requests;
        this.breaker = breaker;
        this.threads = threads;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return StoredMonitor.KIND;
    }

    @Override
    public Optional<Timing> timing(Resource definition) {
        StoredMonitor stored = StoredMonitor.of(definition);
        Monitor monitor = stored.monitor();
        return monitor.isEnabled()
                ? Optional.of(new Timing(
                        stored.schedule(),
                        stored.sinceMillis(),
                        monitor.delayMillis(),
                        monitor.input() instanceof MonitorInput.Search))
                : Optional.empty();
    }

    @Override
    public Result run(Resource definition, JobState state, Period period) {
        StoredMonitor stored = StoredMonitor.of(definition);
        try (RequestMemory memory = breaker.open()) {
            RequestScope.current().detach(memory::abandon);
            Evaluation input = read(stored, period, accessOf(stored), memory);
            return toJob(newRun(stored, period, stored.editor()).evaluate(state, input));
        } catch (SearchException failure) {
            throw new SearchException(failure.code(), Monitor.reasonOf(failure), failure);
        }
    }

    @Override
    public Result fail(Resource definition, JobState state, Period period, String reason) {
        StoredMonitor stored = StoredMonitor.of(definition);
        return toJob(newRun(stored, period, stored.editor()).fail(state, reason));
    }

    @Override
    public List<Delivery> end(String name, JobState state) {
        MonitorProgress progress = MonitorRun.progressOf(state);
        return MonitorRun.deleted(name, progress, progress.getAlertsList(), clock.millis());
    }

    Evaluation read(StoredMonitor stored, Period period, Access access, RequestMemory memory) {
        return new Evaluation(stored.monitor(), new MonitorInput.Reading(requests, access, memory, period), threads);
    }

    MonitorRun newRun(StoredMonitor stored, Period period, String reader) {
        return new MonitorRun(stored, period, reader, new MonitorRun.Services(watcher.current(), channels, secrets));
    }

    private static Result toJob(MonitorRun.Result result) {
        return new Result(result.progress().toByteString(), result.deliveries());
    }

    /** A monitor from a time without security, or from another cluster, has no user. */
    private Access accessOf(StoredMonitor stored) {
        if (security.isEmpty()) {
            return Access.UNRESTRICTED;
        }
        ByteString login = secrets.open(stored.purpose(), stored.login())
                .filter(_ -> Secrets.isSealed(stored.login()))
                .orElseThrow(MonitorJobs::userIsGone);
        HttpRequest logged = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, MonitorEndpoint.PATH + "/" + stored.id() + "/_execute");
        try {
            return security.get()
                    .forwarded(logged, ForwardedUser.parseFrom(login), "")
                    .authorize(Action.ACCOUNT);
        } catch (InvalidProtocolBufferException damaged) {
            throw userIsGone();
        } catch (SearchException refused) {
            throw refused.code() == ErrorCode.UNAUTHENTICATED ? userIsGone() : refused;
        }
    }

    private static SearchException userIsGone() {
        return new SearchException(ErrorCode.FORBIDDEN, "the user of the monitor is gone, so store the monitor again");
    }
}
