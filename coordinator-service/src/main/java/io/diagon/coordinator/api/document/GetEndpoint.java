package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetItem;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetResult;
import io.diagon.coordinator.core.search.fanout.DocumentReader.ReadOptions;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** Reads of single documents: {@code _doc} and {@code _source}. */
@Component
final class GetEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> REALTIME = Parameter.flag("realtime");
    static final Parameter<Boolean> REFRESH = Parameter.flag("refresh");
    private static final Parameter<String> PREFERENCE = Parameter.text("preference");

    /** For the reads of {@link #options}. */
    static final ParameterSet READ = ParameterSet.of(WriteParameters.ROUTING, PREFERENCE, REALTIME);

    private static final ParameterSet DOCUMENT =
            ParameterSet.of(READ, REFRESH, WriteParameters.VERSION, WriteParameters.VERSION_TYPE);
    private static final ParameterSet GET =
            ParameterSet.of(DOCUMENT, SourceParameters.FILTER, SourceParameters.STORED_FIELDS);
    private static final ParameterSet HEAD = ParameterSet.of(
            DOCUMENT,
            ParameterSet.withoutEffect(
                    "A response to `HEAD` has no body.", SourceParameters.FILTER, SourceParameters.STORED_FIELDS));

    private final DocumentReader reader;
    private final ClusterStateWatcher watcher;

    GetEndpoint(DocumentReader reader, ClusterStateWatcher watcher) {
        this.reader = reader;
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.onNonBlocking(RestMethod.GET, "/{index}/_doc/{id}", Action.GET, this::get, GET);
        routes.onNonBlocking(RestMethod.HEAD, "/{index}/_doc/{id}", Action.GET, this::exists, HEAD);
        routes.onNonBlocking(RestMethod.GET, "/{index}/_source/{id}", Action.GET, this::source, GET);
        routes.onNonBlocking(RestMethod.HEAD, "/{index}/_source/{id}", Action.GET, this::hasSource, HEAD);
    }

    private RestResponse get(RestRequest request) {
        SourceParameters source = SourceParameters.read(request);
        return read(request, source::addTo, result -> {
            GetResponse.Document document = result.orThrow();
            return RestResponse.object(
                    document.getFound() ? 200 : 404,
                    json -> writeMembers(result, source, request.view(watcher.current()), request.memory(), json));
        });
    }

    private RestResponse exists(RestRequest request) {
        return read(
                request,
                document -> document,
                result -> RestResponse.exists(result.orThrow().getFound()));
    }

    private RestResponse hasSource(RestRequest request) {
        return read(
                request,
                document -> document.setSource(true),
                result -> RestResponse.exists(!result.orThrow().getSource().isEmpty()));
    }

    private RestResponse source(RestRequest request) {
        SourceParameters source = SourceParameters.read(request);
        return read(request, document -> document.setSource(true), result -> {
            GetResponse.Document document = result.orThrow();
            if (!document.getFound()) {
                throw notFound("Document", result);
            }
            if (document.getSource().isEmpty()) {
                throw notFound("Source", result);
            }
            return RestResponse.json(json -> source.write(document.getSource(), json));
        });
    }

    private static SearchException notFound(String part, GetResult result) {
        String id = result.item().document().getId();
        return new SearchException(
                ErrorCode.RESOURCE_NOT_FOUND, part + " not found [" + result.index() + "]/[" + id + "]");
    }

    /** The document with this id, in the version that the URL asks for. */
    static GetRequest.Document.Builder document(String id, RestRequest request) {
        GetRequest.Document.Builder document = GetRequest.Document.newBuilder().setId(id);
        WriteParameters.setVersion(request, document::setVersion);
        request.find(WriteParameters.VERSION_TYPE).ifPresent(document::setVersionType);
        return document;
    }

    private RestResponse read(
            RestRequest request,
            UnaryOperator<GetRequest.Document.Builder> parts,
            Function<GetResult, RestResponse> answer) {
        GetRequest.Document.Builder document = parts.apply(document(request.variable("id"), request));
        GetItem item =
                new GetItem(request.variable("index"), request.get(WriteParameters.ROUTING, ""), document.build());
        return new RestResponse.PendingResponse(
                reader.start(item, options(request), request.memory()).then(answer));
    }

    static ReadOptions options(RestRequest request) {
        return ReadOptions.of(
                request.access(),
                request.get(REALTIME, true),
                request.get(REFRESH, false),
                request.get(PREFERENCE, ""));
    }

    /** Writes the members of a get response, also for {@code _mget}. */
    static void writeMembers(
            GetResult result, SourceParameters source, ClusterState state, RequestMemory memory, JsonGenerator json) {
        GetResponse.Document document = result.orThrow();
        json.writeStringProperty("_index", result.index());
        json.writeStringProperty("_id", result.item().document().getId());
        if (!document.getFound()) {
            json.writeBooleanProperty("found", false);
            return;
        }
        json.writeNumberProperty("_version", document.getVersion());
        json.writeNumberProperty("_seq_no", document.getSeqNo());
        json.writeNumberProperty("_primary_term", document.getPrimaryTerm());
        JsonMembers.writeIfAny(json, "_routing", document.getRouting());
        if (document.getIgnoredFieldsCount() > 0) {
            JsonMembers.writeTexts(json, "_ignored", document.getIgnoredFieldsList());
        }
        json.writeBooleanProperty("found", true);
        if (source.isRequested() && !document.getSource().isEmpty()) {
            json.writeName("_source");
            source.write(document.getSource(), json);
        }
        IndexMetadata index = state.indices().get(result.index());
        ByteString stored = document.getStoredFields().isEmpty() ? document.getSource() : document.getStoredFields();
        if (document.hasFetchedFields()) {
            StoredFields.write(document.getFetchedFields(), json);
        } else if (index != null && !source.storedFields().isEmpty() && !stored.isEmpty()) {
            try (RequestMemory tree = memory.part()) {
                StoredFields.writeAsSent(source.storedFields(), index.getMapping(), stored, tree, json);
            }
        }
    }
}
