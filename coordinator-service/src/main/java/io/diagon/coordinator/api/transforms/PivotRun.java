package io.diagon.coordinator.api.transforms;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.search.NewDocuments;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.TransformProgress;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.VersionType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings the target of a transform or a rollup closer to its sources. One thread uses it, once.
 *
 * <p>A pass finds the groups of the new documents, computes these groups again from all their documents, and replaces
 * them in the target. So a repetition does no harm. One run only begins a pass, and later ones do its pages. Then all
 * coordinators agree on the version of its documents, and a late write of an earlier pass loses.
 */
final class PivotRun implements AutoCloseable {
    /** A longer run commits less often, and keeps the other jobs of its user waiting. */
    private static final Duration RUN_TIME = Duration.ofSeconds(3);

    private static final int MAX_FAILURE_LENGTH = 1000;

    /** The parts of a pass of a transform. Those of a rollup have the names of its sources. */
    private static final String NEW_DOCUMENTS = "1";

    private static final String ENTERED_QUERY = "2";

    private final Services services;
    private final Pivot pivot;
    private final String jobId;
    private final Access access;
    private final TransformProgress.Builder progress;
    private final GroupSearch search;
    private final List<SearchRequest.Target> sources;
    private final NewDocuments documents;
    private final long startNanos;

    record Services(
            Searches searches,
            BulkExecutor writes,
            LocalRequests requests,
            IndexCommands commands,
            ClusterStateWatcher watcher,
            InstantSource clock) {}

    /** @param filters find the changed groups within the query. Empty: the positions do */
    private record Part(List<IndexMetadata> indices, List<Json> filters) {}

    PivotRun(Services services, Pivot pivot, String jobId, Caller caller, TransformProgress progress) {
        this.services = services;
        this.pivot = pivot;
        this.jobId = jobId;
        this.access = caller.access();
        this.progress = progress.toBuilder();
        // Seconds, because the date math of `entered` has no smaller unit.
        long now = Math.max(services.clock.millis() / 1000 * 1000, progress.getPassedMillis() + 1000);
        this.search = new GroupSearch(
                services.searches,
                pivot,
                caller.at(progress.hasPass() ? progress.getPass().getMillis() : now),
                NewDocuments.OPTIONS);
        SearchRequest all = search.ofSources();
        this.sources = all.targets();
        this.documents = services.searches.newDocuments(all, List.of());
        this.startNanos = System.nanoTime();
    }

    /** Fails with status 400 or 403 unless the user may write the groups of these sources into the target. */
    static void checkTarget(Pivot pivot, List<SearchRequest.Target> sources, Access access, ClusterState state) {
        IndexNames.check(pivot.target());
        if (pivot instanceof Rollup) { // its groups would replace those of a job with all documents
            sources.forEach(source -> access.checkAllDocuments(source.index(), "rollup"));
        }
        access.to(Action.INDEX).checkWriteTarget(state, pivot.target());
        Optional<IndexMetadata> target =
                WriteTarget.find(state, pivot.target(), false).map(WriteTarget::index);
        String name = target.map(IndexMetadata::getName).orElse(pivot.target());
        boolean isSource =
                sources.stream().anyMatch(source -> source.index().getName().equals(name));
        boolean isNamed = false;
        for (String part : Splitter.on(',').split(pivot.source())) {
            isNamed = part.startsWith("-")
                    ? isNamed && !Wildcards.matches(part.substring(1), name)
                    : isNamed || Wildcards.matches(part, name);
        }
        if (isSource || isNamed) {
            throw SearchException.invalid("[source_index] includes [target_index] [" + name + "]");
        }
        target.ifPresentOrElse(
                pivot::checkTarget, () -> access.to(Action.CREATE_INDEX).checkName(state, name));
    }

    /** The work is complete if the result has no pass. */
    TransformProgress advance() {
        ClusterState state = services.watcher.current();
        checkTarget(pivot, sources, access, state);
        if (hasLostResults(state.indices().get(pivot.target()))) {
            progress.clearPositions().clearTarget();
            if (progress.hasPass()) {
                progress.getPassBuilder().clearPart().clearAfter();
            }
        }
        if (!progress.hasPass()) {
            progress.getPassBuilder()
                    .setMillis(search.caller().nowMillis())
                    .addAllEnds(documents.present().byName().values());
            if (parts().isEmpty()) {
                endPass();
            }
            return progress.build();
        }
        lowerEnds();
        TransformProgress.Pass.Builder pass = progress.getPassBuilder();
        for (Map.Entry<String, Part> part : parts().tailMap(pass.getPart()).entrySet()) {
            if (!part.getKey().equals(pass.getPart())) {
                pass.setPart(part.getKey()).clearAfter();
            }
            do {
                if (isTimeUp()) {
                    return progress.build();
                }
                pass.setAfter(tryPage(part.getValue(), pass.getAfter()));
            } while (!pass.getAfter().isEmpty());
        }
        endPass();
        return progress.build();
    }

    /** The target was deleted, or replaced by a restore. A split keeps the results. */
    private boolean hasLostResults(@Nullable IndexMetadata target) {
        return progress.getTargetCount() > 0
                && (target == null
                        || NewDocuments.Positions.of(progress.getTargetList()).isAtStart(target));
    }

    private boolean isTimeUp() {
        return System.nanoTime() - startNanos > RUN_TIME.toNanos();
    }

    private NewDocuments.Positions from() {
        return NewDocuments.Positions.of(progress.getPositionsList());
    }

    private NewDocuments.Positions ends() {
        return NewDocuments.Positions.of(progress.getPass().getEndsList());
    }

    /** A reader may lag behind those of an earlier run. The next pass then reads the rest again. */
    private void lowerEnds() {
        NewDocuments.Positions ends = ends();
        NewDocuments.Positions lower = NewDocuments.Positions.of(
                documents.indices(),
                (index, shard) ->
                        Math.min(ends.in(index, shard), documents.present().in(index, shard)));
        progress.getPassBuilder().clearEnds().addAllEnds(lower.byName().values());
    }

    private void endPass() {
        TransformProgress.Pass pass = progress.getPass();
        progress.clearPass()
                .clearPositions()
                .addAllPositions(pass.getEndsList())
                .setPassedMillis(pass.getMillis())
                .setPassedFailure(pass.getFailure());
    }

    /** The parts that have work, by name. */
    private SortedMap<String, Part> parts() {
        NewDocuments.Positions from = from();
        NewDocuments.Positions ends = ends();
        List<IndexMetadata> changed = documents.indices().stream()
                .filter(index -> from.isBefore(ends, index) || !from.byName().containsKey(index.getName()))
                .toList();
        SortedMap<String, Part> parts = new TreeMap<>();
        if (pivot instanceof Rollup) {
            changed.forEach(index -> parts.put(index.getName(), new Part(List.of(index), List.of())));
        } else if (!changed.isEmpty()) {
            parts.put(NEW_DOCUMENTS, new Part(documents.indices(), List.of()));
        }
        long seconds = (progress.getPass().getMillis() - progress.getPassedMillis()) / 1000;
        Json earlier = shifted(pivot.query(), false, seconds);
        if (progress.getPositionsCount() > 0 && !documents.indices().isEmpty() && !earlier.isSameAs(pivot.query())) {
            parts.put(
                    ENTERED_QUERY,
                    new Part(
                            documents.indices(),
                            List.of(earlier.under("must_not").under("bool"))));
        }
        return parts;
    }

    /** The query as it was at an earlier time. An old document enters a range with {@code now} without a write. */
    private static Json shifted(Json query, boolean isInRange, long seconds) {
        if (isInRange && query.isString() && query.text().startsWith("now")) {
            return Json.of("now-" + seconds + "s" + query.text().substring("now".length()));
        }
        if (query.isArray()) {
            return Json.array(query.elements().stream()
                    .map(each -> shifted(each, false, seconds))
                    .toList());
        }
        Map<String, Json> members = new LinkedHashMap<>();
        query.members()
                .forEach(
                        (name, value) -> members.put(name, shifted(value, isInRange || name.equals("range"), seconds)));
        return query.isObject() ? Json.object(members) : query;
    }

    /** A source index that does not fit its rollup keeps its position, and holds back no other. */
    private ByteString tryPage(Part part, ByteString after) {
        SearchException failure;
        try {
            return doPage(part, after);
        } catch (SearchPhaseException failed) {
            failure = failed.ofFirstShard();
        } catch (SearchException failed) {
            failure = failed;
        }
        if (!(pivot instanceof Rollup) || failure.code().status() != 400) {
            throw failure;
        }
        Map<String, IndexPosition> ends = new TreeMap<>(ends().byName());
        ends.putAll(NewDocuments.Positions.of(part.indices, from()::in).byName());
        String reason = "[" + part.indices.getFirst().getName() + "]: "
                + failure.toFailure().getReason();
        progress.getPassBuilder()
                .clearEnds()
                .addAllEnds(ends.values())
                .setFailure(Ascii.truncate(reason, MAX_FAILURE_LENGTH, "..."));
        return ByteString.EMPTY;
    }

    /** Returns the key after which the next page of the part begins; empty: none. */
    private ByteString doPage(Part part, ByteString after) {
        try (RequestMemory memory = search.caller().memory().part()) {
            GroupSearch own = search.with(memory);
            SourceFields fields = new SourceFields(part.indices, access);
            List<Json> filters = new ArrayList<>(part.filters);
            filters.add(pivot.query());
            long start = services.clock.millis();
            boolean isFirst = part.filters.isEmpty() && part.indices.stream().allMatch(from()::isAtStart);
            SearchRequest request = own.of(filters, isFirst ? pivot.metrics() : Json.EMPTY_OBJECT, after);
            GroupSearch.Page page = own.read(
                    isFirst || !part.filters.isEmpty()
                            ? documents.searchAll(request, part.indices)
                            : documents.searchBetween(request, part.indices, from(), ends()));
            if (!isFirst) {
                page = compute(page, after, fields);
            }
            progress.setPages(progress.getPages() + 1)
                    .setSearchMillis(progress.getSearchMillis() + services.clock.millis() - start);
            if (!page.groups().isEmpty()) {
                write(page.groups(), fields, memory);
            }
            return page.after();
        }
    }

    /**
     * The filters match other groups too, and these lack documents. So only the wanted keys count. The page ends early
     * if the time of the run is up.
     */
    private GroupSearch.Page compute(GroupSearch.Page wanted, ByteString first, SourceFields fields) {
        List<Json> keys = Lists.transform(wanted.groups(), Pivot.Group::key);
        Set<ByteString> missing = new HashSet<>(Lists.transform(keys, Json::toBytes));
        List<Json> filters = new ArrayList<>(List.of(pivot.query()));
        pivot.dimensions().forEach(each -> each.filter(keys, fields).ifPresent(filters::add));
        List<Pivot.Group> found = new ArrayList<>();
        for (ByteString after = first; !missing.isEmpty(); ) {
            try (RequestMemory memory = search.caller().memory().part()) {
                GroupSearch own = search.with(memory);
                GroupSearch.Page page =
                        own.read(documents.searchAll(own.of(filters, pivot.metrics(), after), fields.indices()));
                page.groups().stream()
                        .filter(group -> missing.remove(group.key().toBytes()))
                        .forEach(found::add);
                after = page.after();
            }
            if (after.isEmpty() && !missing.isEmpty()) {
                throw new SearchException(ErrorCode.INTERNAL, "a group of new documents is missing in their indices");
            }
            if (!missing.isEmpty() && isTimeUp()) {
                return new GroupSearch.Page(found, after);
            }
        }
        return new GroupSearch.Page(found, wanted.after());
    }

    private void write(List<Pivot.Group> groups, SourceFields fields, RequestMemory memory) {
        long start = services.clock.millis();
        IndexMetadata target = createTarget(memory);
        if (pivot instanceof Rollup rollup) {
            rollup.checkTypes(fields, target);
        }
        List<SearchRequest.Target> own = sources.stream()
                .filter(source -> fields.indices().size() > 1
                        || source.index()
                                .getUuid()
                                .equals(fields.indices().getFirst().getUuid()))
                .toList();
        List<BulkExecutor.BulkItem> items = groups.stream()
                .map(group -> pivot.toDocument(group, jobId, own, fields)
                        .setVersionType(VersionType.EXTERNAL_GTE)
                        .setVersion(progress.getPass().getMillis())
                        .build())
                .map(operation -> new BulkExecutor.BulkItem(pivot.target(), operation, false, null, null))
                .toList();
        var options = new BulkExecutor.BulkOptions(
                access,
                RefreshPolicy.NONE,
                BulkExecutor.BulkOptions.DEFAULT_TIMEOUT,
                BulkExecutor.BulkOptions.FROM_INDEX);
        for (BulkExecutor.BulkItemResponse response : services.writes.execute(items, options)) {
            Failure failure = response.result().getFailure();
            if (response.hasFailed() && failure.getCode() != ErrorCode.VERSION_CONFLICT.number()) {
                throw new SearchException(failure);
            }
        }
        progress.setWrittenDocuments(progress.getWrittenDocuments() + groups.size())
                .setReadDocuments(progress.getReadDocuments()
                        + groups.stream()
                                .mapToLong(group -> group.count().asLong())
                                .sum())
                .setWriteMillis(progress.getWriteMillis() + services.clock.millis() - start);
    }

    /** Not before the first group, because a source without documents may lack the fields. */
    private IndexMetadata createTarget(RequestMemory memory) {
        String name = pivot.target();
        if (WriteTarget.find(services.watcher.current(), name, false).isEmpty()) {
            Json definition = pivot.targetDefinition(new SourceFields(documents.indices(), access));
            try {
                services.requests.call(
                        access,
                        memory,
                        "PUT /{index}",
                        Map.of("index", name),
                        definition.toBytes(),
                        services.clock.millis());
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.RESOURCE_ALREADY_EXISTS) { // by another job
                    throw failure;
                }
                services.watcher.refresh();
            }
        }
        IndexMetadata target =
                WriteTarget.get(services.watcher.current(), name, false).index();
        pivot.checkTarget(target);
        if (progress.getTargetCount() == 0 && target.getName().equals(name)) {
            progress.addAllTarget(NewDocuments.Positions.of(List.of(target), (_, _) -> 1)
                    .byName()
                    .values());
        }
        return target;
    }

    @Override
    public void close() {
        documents.close();
    }
}
