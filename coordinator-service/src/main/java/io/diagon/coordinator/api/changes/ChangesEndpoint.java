package io.diagon.coordinator.api.changes;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.ComplianceLog;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.changes.Polling;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.index.StoredSource;
import io.diagon.protocol.changes.Change;
import io.diagon.protocol.changes.ChangeCursor;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.TimeValues;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _changes}: every write and deletion after a cursor, in order for each document. */
@Component
final class ChangesEndpoint implements RestEndpoint {
    private static final Parameter<String> SINCE = Parameter.text("since");
    private static final Parameter<Integer> SIZE = Parameter.integer("size");
    private static final Parameter<Duration> WAIT = Parameter.time("wait");
    private static final int DEFAULT_SIZE = 1000;
    private static final int MAX_SIZE = 10_000;

    /** No cursor begins like this. */
    private static final Pattern TIME = Pattern.compile("now-.*|\\d.*");

    private final ClusterStateWatcher watcher;
    private final ChangeFeed feed;

    ChangesEndpoint(ClusterStateWatcher watcher, ChangeFeed feed) {
        this.watcher = watcher;
        this.feed = feed;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/{index}/_changes", Action.CHANGES, this::changes, SINCE, SIZE, WAIT);
    }

    private RestResponse changes(RestRequest request) {
        Json body = request.optionalJson();
        FeatureLevels.requireReached(watcher.current().featureLevel(), FeatureLevels.VERSION_1_1, "_changes");
        body.allowOnly("_changes", "since");
        String since = body.textOr("since", request.get(SINCE, "now"));
        int size = request.get(SIZE, DEFAULT_SIZE);
        if (size < 1 || size > MAX_SIZE) {
            throw SearchException.invalid("[size] must be between [1] and [" + MAX_SIZE + "]");
        }
        long end = Polling.endOf(request.get(WAIT, Duration.ZERO));
        ChangePages pages =
                new ChangePages(watcher, feed, request.access(), request.variable("index"), request.memory());
        ChangeCursor start = start(since).map(pages::locate).orElseGet(() -> cursor(since));
        ChangePages.Page page = pages.next(start, size, end);
        List<ChangePages.Part> parts =
                page.parts().stream().map(ChangesEndpoint::asStored).toList();
        recordReads(parts, request.access().compliance());
        return RestResponse.object(json -> {
            json.writeArrayPropertyStart("changes");
            page.deletedIndices()
                    .forEach(name -> json.writeStartObject()
                            .writeStringProperty("op", "delete_index")
                            .writeStringProperty("_index", name)
                            .writeEndObject());
            parts.forEach(part -> part.changes().forEach(change -> write(part.index(), change, json)));
            json.writeEndArray();
            json.writeBooleanProperty("has_more", page.hasMore());
            json.writeStringProperty("cursor", Polling.encode(page.cursor().toByteString()));
        });
    }

    /** Empty for a cursor. */
    private static Optional<ShardRead> start(String since) {
        ShardRead.Builder start = ShardRead.newBuilder();
        if (since.equals("now")) {
            start.setFromNow(true);
        } else if (since.equals("all")) {
            start.setFromDocuments(true);
        } else if (TIME.matcher(since).matches()) {
            start.setFromMillis(millis(since));
        }
        return Optional.of(start.build()).filter(read -> read.getStartCase() != ShardRead.StartCase.START_NOT_SET);
    }

    private static long millis(String time) {
        if (time.startsWith("now-")) {
            return System.currentTimeMillis() - TimeValues.millis(time.substring("now-".length()), "since");
        }
        try {
            return Objects.requireNonNullElseGet(
                    Longs.tryParse(time), () -> Instant.parse(time).toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException malformed) {
            throw SearchException.invalid(
                    "[since] is no time such as [2026-01-31T10:00:00Z] or [now-5m] [" + time + "]", malformed);
        }
    }

    /** Each cursor has a turn, so an empty or a cut text is none. */
    private static ChangeCursor cursor(String since) {
        ChangeCursor cursor = Polling.decode(since, ChangeCursor.parser(), UnaryOperator.identity());
        if (!cursor.hasTurn()) {
            throw Polling.malformed();
        }
        return cursor;
    }

    /** The log has the whole source, also of an index that stores only a part. */
    private static ChangePages.Part asStored(ChangePages.Part part) {
        IndexMapping mapping = part.index().getMapping();
        if (StoredSource.isWhole(mapping)) {
            return part;
        }
        boolean isDisabled = !StoredSource.isEnabled(mapping);
        SourceFiltering filter = new SourceFiltering(mapping.getSourceFilter());
        return new ChangePages.Part(
                part.index(),
                part.changes().stream()
                        .map(change -> {
                            Change.Builder stored = change.toBuilder();
                            ByteString source = change.getOperation().getSource();
                            stored.getOperationBuilder()
                                    .setSource(isDisabled ? ByteString.EMPTY : filter.apply(source));
                            return stored.build();
                        })
                        .toList());
    }

    private static void recordReads(List<ChangePages.Part> parts, ComplianceLog log) {
        if (log.watchesReads()) {
            parts.forEach(part -> part.changes().stream()
                    .map(Change::getOperation)
                    .forEach(operation -> log.onRead(
                            part.index().getName(),
                            operation.getId(),
                            fields -> fields.addSource("", operation.getSource()))));
        }
    }

    private static void write(IndexMetadata index, Change change, JsonGenerator json) {
        WriteOperation operation = change.getOperation();
        json.writeStartObject();
        json.writeStringProperty("op", operation.getType() == WriteOperation.Type.DELETE ? "delete" : "index");
        json.writeStringProperty("_index", index.getName());
        json.writeStringProperty("_id", operation.getId());
        JsonMembers.writeIfAny(json, "_routing", operation.getRouting());
        json.writeNumberProperty("_version", operation.getVersion());
        json.writeNumberProperty("_seq_no", operation.getSeqNo());
        json.writeNumberProperty("_primary_term", operation.getPrimaryTerm());
        if (change.getMillis() > 0) {
            json.writeNumberProperty("time", change.getMillis());
        }
        if (!operation.getSource().isEmpty()) {
            RawJson.write(json.writeName("_source"), operation.getSource());
        }
        json.writeEndObject();
    }
}
