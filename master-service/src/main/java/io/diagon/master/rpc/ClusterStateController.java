package io.diagon.master.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.diagon.cluster.ClusterState;
import io.diagon.master.state.ClusterStateMachine;
import io.diagon.master.state.RaftNode;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.tls.NetworkSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * {@code GET /cluster/state} returns the whole cluster state; every master answers it. With {@code after=term.version}
 * and {@code wait=30s} it is a long poll: it answers when there is a newer state, or with 304 after the wait time. The
 * body is a {@code ClusterStateMessage}, as protobuf or as JSON. A client with an etag can ask for a
 * {@code WatchStateResponse} instead, which has only the changes.
 *
 * <p>This port has no TLS. With security, it has only probes and metrics, and coordinators get the state by gRPC.
 */
@RestController
@ConditionalOnBooleanProperty(name = NetworkSettings.SECURITY, havingValue = false, matchIfMissing = true)
public final class ClusterStateController {
    private static final String PROTOBUF = "application/x-protobuf";
    private static final String UPDATE = "application/vnd.diagon.update+protobuf";
    private static final Pattern ETAG = Pattern.compile("\"(.*)-(\\d{1,18})-(\\d{1,18})\"");
    private static final long MAX_WAIT_MILLIS = 60_000;

    private final RaftNode raft;
    private final ClusterStateMachine stateMachine;
    private final PublishedStates published;

    public ClusterStateController(RaftNode raft, PublishedStates published) {
        this.published = published;
        this.raft = raft;
        this.stateMachine = raft.stateMachine();
    }

    /** Blocks during a long poll. Answers 503 without a usable state, and 400 for a malformed poll. */
    @GetMapping("/cluster/state")
    public ResponseEntity<byte[]> state(
            @RequestParam(name = "wait", defaultValue = "0s") String wait,
            @RequestParam(name = "after", required = false) @Nullable String after,
            @RequestHeader(name = "Accept", defaultValue = "*/*") String accept,
            @RequestHeader(name = "If-None-Match", required = false) @Nullable String ifNoneMatch)
            throws InterruptedException, InvalidProtocolBufferException {
        Matcher known = ETAG.matcher(ifNoneMatch == null ? "" : ifNoneMatch);
        boolean hasEtag = known.matches();
        if (raft.hasNoNews(!hasEtag)) {
            return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).build();
        }
        ClusterState state = stateMachine.current();
        boolean unchanged = false;
        if (after != null) {
            try {
                String[] parts = after.split("\\.", 2);
                long millis = Math.clamp(Duration.parse("PT" + wait).toMillis(), 0, MAX_WAIT_MILLIS);
                long term = Long.parseLong(parts[0]);
                long version = Long.parseLong(parts[1]);
                state = stateMachine.await(hasEtag ? known.group(1) : "", term, version, millis);
                unchanged = state.term() < term || (state.term() == term && state.version() <= version);
            } catch (RuntimeException malformed) {
                return ResponseEntity.badRequest()
                        .contentType(MediaType.TEXT_PLAIN)
                        .body("after must be term.version, wait must be a time such as 30s"
                                .getBytes(StandardCharsets.UTF_8));
            }
        }
        if (!state.known() || stateMachine.isBackup(state)) {
            return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).build();
        }
        String etag = "\"" + state.clusterUuid() + "-" + state.term() + "-" + state.version() + "\"";
        // If the client sends an etag, only the etag counts. It contains the cluster uuid, and versions of different
        // clusters cannot be compared.
        if (ifNoneMatch == null ? unchanged : etag.equals(ifNoneMatch)) {
            return ResponseEntity.status(HttpStatus.NOT_MODIFIED).eTag(etag).build();
        }
        if (accept.contains(UPDATE) && hasEtag) {
            WatchStateResponse update = state.updateFor(known.group(1), Long.parseLong(known.group(3)))
                    .build();
            published.count(update.hasState());
            return ok(etag, UPDATE, update.toByteArray());
        }
        published.count(true);
        if (accept.contains(PROTOBUF)) {
            return ok(etag, PROTOBUF, state.toMessage().toByteArray());
        }
        String json = JsonFormat.printer().print(state.toMessage());
        return ok(etag, MediaType.APPLICATION_JSON_VALUE, json.getBytes(StandardCharsets.UTF_8));
    }

    private static ResponseEntity<byte[]> ok(String etag, String type, byte[] body) {
        return ResponseEntity.ok()
                .eTag(etag)
                .contentType(MediaType.parseMediaType(type))
                .body(body);
    }
}
