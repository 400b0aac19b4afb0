package io.diagon.coordinator.api.transforms;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.TransformProgress;
import io.diagon.text.UpperCase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.stereotype.Component;

/** The actions {@code transform} and {@code rollup} of index policies. They store no job. Thread-safe. */
@Component
public final class PolicyTransforms {
    /** The last pass must find no write. */
    private static final int MAX_PASSES = 5;

    private final PivotRun.Services services;
    private final RequestBreaker breaker;

    PolicyTransforms(PivotRun.Services services, RequestBreaker breaker) {
        this.services = services;
        this.breaker = breaker;
    }

    /** A policy runs without a user. Its query may look up any index, and its target may have any setting. */
    public static void authorize(Access access) {
        access.requireEverywhere(Action.SEARCH, Action.INDEX, Action.CREATE_INDEX);
        access.require(Action.CREATE_SNAPSHOT);
        if (!access.readsEverything()) {
            throw new SearchException(ErrorCode.FORBIDDEN, "a policy with a rollup or a transform needs all documents");
        }
    }

    /** Fails with status 400 if the options are malformed. */
    public static void check(String kind, Json options) {
        var _ = parse(kind, options, "index");
    }

    private static Pivot parse(String kind, Json options, String index) {
        RequestScope.current().requireWorker();
        Map<String, String> names = Map.of("index", index, "source_index", index);
        String source = Template.parse(options.textOr("source_index", index)).render(Map.of("ctx", names)::get);
        return PivotKind.valueOf(UpperCase.of(kind))
                .parse(options.with("description", null).with("source_index", Json.of(source)), names);
    }

    /**
     * Blocks until the target has all acknowledged documents of the source, so a later action may delete it. Fails
     * otherwise.
     */
    public void run(String kind, Json options, IndexMetadata index) {
        Pivot pivot = parse(kind, options, index.getName());
        String jobId = index.getManaged().getPolicy().getName() + '/' + index.getName();

        try (RequestMemory memory = breaker.open()) {
            Caller caller = Caller.ofTask(Access.UNRESTRICTED, memory);
            TransformProgress progress = TransformProgress.getDefaultInstance();
            for (int passes = 0; passes < MAX_PASSES; passes++) {
                List<IndexPosition> before = progress.getPositionsList();
                refresh(pivot.source(), memory);
                do {
                    requireSameStep(index);
                    try (PivotRun run = new PivotRun(services, pivot, jobId, caller, progress)) {
                        progress = run.advance();
                    }
                } while (progress.hasPass());
                if (!progress.getPassedFailure().isEmpty()) {
                    throw SearchException.invalid(progress.getPassedFailure());
                }
                if (Set.copyOf(before).equals(Set.copyOf(progress.getPositionsList()))) {
                    return;
                }
            }
            throw new SearchException(ErrorCode.ILLEGAL_INDEX_STATE, "the source still gets writes");
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    private void requireSameStep(IndexMetadata index) {
        if (services.watcher()
                .current()
                .indexByUuid(index.getUuid())
                .filter(now ->
                        now.getManaged().getRevision() == index.getManaged().getRevision())
                .isEmpty()) {
            throw new SearchException(ErrorCode.VERSION_CONFLICT, "the policy of the index has changed");
        }
    }

    private void refresh(String source, RequestMemory memory) {
        ByteString response = services.requests()
                .call(
                        Access.UNRESTRICTED,
                        memory,
                        "POST /{index}/_refresh",
                        Map.of("index", source),
                        ByteString.EMPTY,
                        services.clock().millis());
        if (Json.parse(response).at("_shards", "failed").asInt() > 0) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the refresh of the source has failed");
        }
    }
}
