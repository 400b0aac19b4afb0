package io.diagon.coordinator.api.otlp;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.Status;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.WriteMetrics;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.text.LowerCase;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/**
 * {@code /v1/logs} of OTLP/HTTP, in protobuf and in JSON. See https://opentelemetry.io/docs/specs/otlp/#otlphttp.
 *
 * <p>A client never repeats a partial success. So a record that may pass later fails the whole request, and the others
 * then come twice.
 */
@Component
final class LogsEndpoint implements RestEndpoint {
    private static final String PROTOBUF = "application/x-protobuf";

    /** The heap of parsed records for each of their bytes, and of a record with its write beside its source. */
    private static final int HEAP_FACTOR = 8;

    private static final int RECORD_BYTES = 512;

    private final BulkExecutor executor;
    private final WriteMetrics metrics;
    private final LocalRequests requests;
    private final ClusterStateWatcher watcher;
    private final InstantSource clock;

    LogsEndpoint(
            BulkExecutor executor,
            WriteMetrics metrics,
            LocalRequests requests,
            ClusterStateWatcher watcher,
            InstantSource clock) {
        this.executor = executor;
        this.metrics = metrics;
        this.requests = requests;
        this.watcher = watcher;
        this.clock = clock;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.onContent(PROTOBUF, RestMethod.POST, "/v1/logs", Action.BULK, this::export);
        routes.onContent(PROTOBUF, RestMethod.POST, "/{index}/v1/logs", Action.BULK, this::export);
    }

    private RestResponse export(RestRequest request) {
        RequestScope.current().requireWorker();
        boolean isProtobuf = request.contentType().regionMatches(true, 0, PROTOBUF, 0, PROTOBUF.length());
        try {
            return respond(200, write(request, isProtobuf), isProtobuf);
        } catch (SearchException failure) {
            RequestScope.current().checkCancelled();
            int status = failure.code().status();
            return respond(
                    status >= 500 || (failure.code().retryable() && status != 429) ? 503 : status,
                    Status.newBuilder()
                            .setMessage(failure.toFailure().getReason())
                            .build(),
                    isProtobuf);
        }
    }

    private ExportLogsServiceResponse write(RestRequest request, boolean isProtobuf) {
        String stream = request.variable("index", LogDocuments.STREAM);
        request.access().to(Action.INDEX).checkWriteTarget(watcher.current(), stream);
        MemoryAccount memory = request.memory().inSteps();
        memory.add((long) HEAP_FACTOR * request.body().size(), "<log_records>");
        List<BulkExecutor.BulkItem> items = new ArrayList<>();

        Function<ByteString, String> ids =
                isProtobuf ? id -> HexFormat.of().formatHex(id.toByteArray()) : LogsEndpoint::digitsOf;
        new LogDocuments(ids, clock.instant()).convert(parse(request.body(), isProtobuf), source -> {
            memory.add(RECORD_BYTES + 2L * source.size(), "<log_records>");
            WriteOperation operation = WriteOperation.newBuilder()
                    .setType(WriteOperation.Type.CREATE)
                    .setSource(source)
                    .build();
            items.add(new BulkExecutor.BulkItem(stream, operation, false, null, null));
        });
        if (items.isEmpty()) {
            return ExportLogsServiceResponse.getDefaultInstance();
        }
        addTemplate(stream, request);
        var options = new BulkExecutor.BulkOptions(
                request.access(),
                RefreshPolicy.NONE,
                BulkExecutor.BulkOptions.DEFAULT_TIMEOUT,
                BulkExecutor.BulkOptions.FROM_INDEX);
        List<SearchException> failures = executor.execute(items, options).stream()
                .filter(BulkExecutor.BulkItemResponse::hasFailed)
                .map(response -> new SearchException(response.result().getFailure()))
                .toList();
        metrics.recordBulk(items.size(), request.body().size());
        return outcome(failures, items.size());
    }

    /** OTLP has hexadecimal ids where the JSON of protobuf has base64. Their digits are valid base64 too. */
    private static String digitsOf(ByteString id) {
        String digits = Base64.getEncoder().encodeToString(id.toByteArray());
        if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw SearchException.invalid("a [traceId] or a [spanId] is not hexadecimal");
        }
        return LowerCase.of(digits);
    }

    private static ExportLogsServiceResponse outcome(List<SearchException> failures, int records) {
        for (SearchException failure : failures) {
            int status = failure.code().status();
            boolean isOfRecord = status == 400
                    && failure.code() != ErrorCode.INDEX_CLOSED
                    && failure.code() != ErrorCode.INVALID_INDEX_NAME;
            if (failure.code().retryable()
                    || status == 429
                    || status >= 500
                    || (!isOfRecord && failures.size() == records)) {
                throw failure;
            }
        }
        ExportLogsServiceResponse.Builder response = ExportLogsServiceResponse.newBuilder();
        if (!failures.isEmpty()) {
            Failure first = failures.getFirst().toFailure();
            response.getPartialSuccessBuilder()
                    .setRejectedLogRecords(failures.size())
                    .setErrorMessage(first.getReason()
                            + (first.hasCausedBy() ? ": " + first.getCausedBy().getReason() : ""));
        }
        return response.build();
    }

    /**
     * The user may lack the permission for templates. So this one has only the name of the stream, and overrides no
     * other.
     */
    private void addTemplate(String stream, RestRequest request) {
        ClusterState state = watcher.current();
        Collection<IndexTemplate> templates = state.templates(IndexTemplate.Kind.COMPOSABLE);
        if (!(stream + "-").startsWith(LogDocuments.STREAM + "-")
                || WriteTarget.find(state, stream, false).isPresent()
                || IndexTemplates.find(templates, stream, false).isPresent()
                || templates.stream().anyMatch(template -> template.getName().equals(stream))) {
            return;
        }
        IndexNames.check(stream);
        request.access().checkAutoCreate(stream);
        var _ = requests.call(
                Access.UNRESTRICTED,
                request.memory(),
                "PUT /_index_template/{name}",
                Map.of("name", stream),
                Json.parse(ByteString.copyFromUtf8(LogDocuments.TEMPLATE))
                        .with("index_patterns", Json.array(List.of(Json.of(stream))))
                        .toBytes(),
                clock.millis());
    }

    private static ExportLogsServiceRequest parse(ByteString body, boolean isProtobuf) {
        try {
            if (isProtobuf || body.isEmpty()) {
                return ExportLogsServiceRequest.parseFrom(body);
            }
            ExportLogsServiceRequest.Builder request = ExportLogsServiceRequest.newBuilder();
            JsonFormat.parser().ignoringUnknownFields().merge(body.toStringUtf8(), request);
            return request.build();
        } catch (InvalidProtocolBufferException malformed) {
            throw new SearchException(
                    ErrorCode.PARSING,
                    "the body is no export of logs: "
                            + Ascii.truncate(String.valueOf(malformed.getMessage()), 500, "..."));
        }
    }

    private static RestResponse respond(int status, Message message, boolean isProtobuf) {
        try {
            return new RestResponse.BytesResponse(
                    status,
                    Map.of("Content-Type", isProtobuf ? PROTOBUF : "application/json"),
                    isProtobuf
                            ? message.toByteString()
                            : ByteString.copyFromUtf8(JsonFormat.printer()
                                    .omittingInsignificantWhitespace()
                                    .print(message)));
        } catch (InvalidProtocolBufferException impossible) { // only an Any fails
            throw new IllegalStateException(impossible);
        }
    }
}
