package io.diagon.coordinator.api.alerting;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.jobs.SystemDocuments;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** {@code _plugins/_alerting/comments}. Who sees an alert sees its comments, and only its author changes a comment. */
@Component
final class CommentEndpoint implements RestEndpoint {
    private static final String PATH = "/_plugins/_alerting/comments";
    private static final String OWNER = "owner";
    private static final String ROLES = "backend_roles";

    /** As in OpenSearch. */
    private static final int MAX_LENGTH = 2000;

    /** Of one user. They stay as long as alerts do. */
    private static final int MAX_COMMENTS = 10_000;

    private final Monitors monitors;
    private final SystemDocuments documents;
    private final LocalRequests requests;
    private final InstantSource clock;

    CommentEndpoint(Monitors monitors, SystemDocuments documents, LocalRequests requests, InstantSource clock) {
        this.monitors = monitors;
        this.documents = documents;
        this.requests = requests;
        this.clock = clock;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(PATH + "/{id}", Action.PUT_COMMENT, this::create);
        routes.put(PATH + "/{id}", Action.PUT_COMMENT, this::update);
        routes.delete(PATH + "/{id}", Action.DELETE_COMMENT, this::delete);
        routes.getOrPost(PATH + "/_search", Action.SEARCH_COMMENTS, this::search);
    }

    private static Json contentOf(RestRequest request) {
        request.json().allowOnly("comment", "content");
        String content = request.json().required("content").asText();
        if (content.length() > MAX_LENGTH) {
            throw SearchException.invalid("[content] has more than [" + MAX_LENGTH + "] characters");
        }
        return Json.of(content);
    }

    private Json get(SystemIndex index, String id, Function<Json, Json> roles, Access access) {
        GetResponse.Document found = documents.get(index, id);
        return Optional.of(found)
                .filter(GetResponse.Document::getFound)
                .map(document -> Json.parse(document.getSource()))
                .filter(source -> !monitors.isFiltered()
                        || access.sharesBackendRole(roles.apply(source).asTexts()))
                .orElseThrow(() -> new SearchException(
                        ErrorCode.RESOURCE_NOT_FOUND, "no alert or comment has the id [" + id + "]"));
    }

    private RestResponse create(RestRequest request) {
        Identity user = request.access().user();
        Json alert = get(
                SystemIndex.ALERTS,
                request.variable("id"),
                source -> source.at("monitor_user", ROLES),
                request.access());
        if (documents.count(
                        SystemIndex.COMMENTS,
                        Json.of(user.principal()).under(OWNER).under("term"))
                >= MAX_COMMENTS) {
            throw SearchException.invalid("the user has [" + MAX_COMMENTS + "] comments");
        }
        Json comment = alert.required("id")
                .under("entity_id")
                .with("entity_type", Json.of("alert"))
                .with("content", contentOf(request))
                .with("created_time", Json.of(clock.millis()))
                .with("last_updated_time", Json.scalar(Json.Kind.NULL, "null"))
                .with("user", Json.of(user.name()))
                .with(OWNER, Json.of(user.principal()))
                .with(ROLES, alert.at("monitor_user", ROLES));
        return store(201, UUID.randomUUID().toString(), comment);
    }

    private Json own(RestRequest request) {
        RequestScope.current().requireWorker();
        Json comment = get(SystemIndex.COMMENTS, request.variable("id"), source -> source.at(ROLES), request.access());
        if (!request.access().maySeeResultsOf(comment.textOr(OWNER, ""))) {
            throw new SearchException(ErrorCode.FORBIDDEN, "only its author or an administrator may change a comment");
        }
        return comment;
    }

    private RestResponse update(RestRequest request) {
        Json comment =
                own(request).with("content", contentOf(request)).with("last_updated_time", Json.of(clock.millis()));
        return store(200, request.variable("id"), comment);
    }

    private RestResponse store(int status, String id, Json comment) {
        WriteResult result = documents.write(
                SystemIndex.COMMENTS,
                WriteOperation.newBuilder().setId(id).setSource(comment.toBytes()),
                RefreshPolicy.IMMEDIATE);
        Json response = Json.of(id)
                .under("_id")
                .with("_seq_no", Json.of(result.getSeqNo()))
                .with("_primary_term", Json.of(result.getPrimaryTerm()))
                .with("comment", comment.without(List.of(OWNER, ROLES)));
        return RestResponse.json(status, response::writeTo);
    }

    private RestResponse delete(RestRequest request) {
        var _ = own(request);
        String id = request.variable("id");
        documents.write(
                SystemIndex.COMMENTS,
                WriteOperation.newBuilder().setType(WriteOperation.Type.DELETE).setId(id),
                RefreshPolicy.IMMEDIATE);
        return RestResponse.json(Json.of(id).under("_id")::writeTo);
    }

    private RestResponse search(RestRequest request) {
        Json body = request.optionalJson();
        AlertEndpoint.requirePlainSearch(body);
        if (monitors.isFiltered() && !request.access().readsEverything()) {
            body = body.with(
                    "query",
                    AlertEndpoint.within(body.at("query"), List.of(AlertEndpoint.sharesRole(ROLES, request.access()))));
        }
        ByteString response = requests.call(
                request.access().toOnly(IndexNames.COMMENTS),
                request.memory(),
                "POST /{index}/_search",
                Map.of(
                        "index",
                        IndexNames.COMMENTS,
                        "ignore_unavailable",
                        "true",
                        "_source_excludes",
                        OWNER + ',' + ROLES),
                body.toBytes(),
                clock.millis());
        return RestResponse.json(json -> RawJson.write(json, response));
    }
}
