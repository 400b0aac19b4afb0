package io.diagon.coordinator.api.document;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.SearchException;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteOperation;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.springframework.stereotype.Component;

/** Writes of single documents: {@code _doc}, {@code _create}, {@code _update}. */
@Component
final class DocumentEndpoint implements RestEndpoint {
    private static final Parameter<String> OP_TYPE = Parameter.text("op_type");
    private static final Parameter<Integer> RETRY_ON_CONFLICT = Parameter.integer("retry_on_conflict");
    private static final Parameter<Boolean> DOC_AS_UPSERT = Parameter.flag("doc_as_upsert");

    private static final ParameterSet UPDATE = ParameterSet.of(
            WriteParameters.ONE,
            SourceParameters.FILTER,
            DOC_AS_UPSERT,
            RETRY_ON_CONFLICT,
            Parameter.withoutEffect("lang", "The script in the body names its language."));

    private final BulkExecutor executor;

    DocumentEndpoint(BulkExecutor executor) {
        this.executor = executor;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.onNonBlocking(
                RestMethod.PUT, "/{index}/_doc/{id}", Action.INDEX, this::index, WriteParameters.ONE, OP_TYPE);
        routes.onNonBlocking(
                RestMethod.POST, "/{index}/_doc/{id}", Action.INDEX, this::index, WriteParameters.ONE, OP_TYPE);
        routes.onNonBlocking(RestMethod.POST, "/{index}/_doc", Action.INDEX, this::index, WriteParameters.ONE, OP_TYPE);
        routes.onNonBlocking(
                RestMethod.PUT, "/{index}/_create/{id}", Action.INDEX, this::create, WriteParameters.ONE, OP_TYPE);
        routes.onNonBlocking(
                RestMethod.POST, "/{index}/_create/{id}", Action.INDEX, this::create, WriteParameters.ONE, OP_TYPE);
        routes.onNonBlocking(RestMethod.POST, "/{index}/_update/{id}", Action.UPDATE, this::update, UPDATE);
        routes.onNonBlocking(RestMethod.DELETE, "/{index}/_doc/{id}", Action.DELETE, this::delete, WriteParameters.ONE);
    }

    private RestResponse index(RestRequest request) {
        String type = request.get(OP_TYPE, request.hasVariable("id") ? "index" : "create");
        return switch (type) {
            case "index" -> write(request, document(request, WriteOperation.Type.INDEX));
            case "create" -> write(request, document(request, WriteOperation.Type.CREATE));
            default -> throw invalid("opType must be 'create' or 'index', found: [" + type + "]");
        };
    }

    private RestResponse create(RestRequest request) {
        String type = request.get(OP_TYPE, "create");
        if (!type.equalsIgnoreCase("create")) {
            throw invalid("opType must be 'create', found: [" + type + "]");
        }
        return write(request, document(request, WriteOperation.Type.CREATE));
    }

    private RestResponse delete(RestRequest request) {
        return write(request, operation(request, WriteOperation.Type.DELETE));
    }

    private RestResponse update(RestRequest request) {
        ByteString body = request.requiredBody();
        Update.Builder update = UpdateParser.parse(body, SourceParameters.ofUpdate(request))
                .setRetryOnConflict(request.get(RETRY_ON_CONFLICT, 0));
        update.setDocAsUpsert(request.get(DOC_AS_UPSERT, update.getDocAsUpsert()));
        return write(request, operation(request, WriteOperation.Type.UPDATE).setUpdate(update));
    }

    private static WriteOperation.Builder document(RestRequest request, WriteOperation.Type type) {
        ByteString source = request.requiredBody();
        return operation(request, type).setSource(source);
    }

    private static WriteOperation.Builder operation(RestRequest request, WriteOperation.Type type) {
        WriteOperation.Builder operation =
                WriteOperation.newBuilder().setType(type).setId(request.variable("id", ""));
        WriteParameters.apply(request, operation);
        return operation;
    }

    private RestResponse write(RestRequest request, WriteOperation.Builder operation) {
        String index = request.variable("index");
        WriteOperation built = operation.build();
        WriteValidation.check(built, index).ifPresent(failure -> {
            throw failure;
        });
        BulkItem item = new BulkItem(
                index,
                built,
                request.get(WriteParameters.REQUIRE_ALIAS, false),
                null,
                request.find(WriteParameters.PIPELINE).orElse(null));
        return new RestResponse.PendingResponse(
                executor.start(item, WriteParameters.options(request)).then(DocumentEndpoint::answer));
    }

    private static RestResponse answer(BulkItemResponse response) {
        if (response.hasFailed()) {
            throw new SearchException(response.result().getFailure());
        }
        RestResponse answer = RestResponse.object(
                WriteResponseWriter.status(response), json -> WriteResponseWriter.writeMembers(response, json));
        return answer.status() == 201 ? RestResponse.located(answer, location(response)) : answer;
    }

    private static String location(BulkItemResponse response) {
        return "/" + encode(response.index()) + "/_doc/" + encode(response.id());
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
