package io.diagon.coordinator.core.remote;

import com.google.common.collect.Iterables;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One request to a remote cluster, at the first of its addresses that answers. */
final class RemoteCall implements RemoteCluster.Listener {
    /** A response is in memory as buffers, as one array and as a message. */
    private static final int COPIES = 3;

    private static final Duration LATE = RemoteClusters.HEARTBEAT.multipliedBy(2);

    private final String cluster;
    private final List<RemoteAddress> addresses;
    private final MemoryAccount memory;
    private final Cancellation cancellation;
    private final Set<RemoteAddress> untested;
    private volatile long lastBytesNanos;

    RemoteCall(String cluster, List<RemoteAddress> addresses, MemoryAccount memory, Cancellation cancellation) {
        this.cluster = cluster;
        this.addresses = new ArrayList<>(addresses);
        this.untested = new HashSet<>(addresses);
        this.memory = memory;
        this.cancellation = cancellation;
        Collections.shuffle(this.addresses);
    }

    /** A failure of the cluster or of the link is a response. Only the limits of this coordinator throw. */
    RemoteResponse send(String path, Map<String, String> headers, RemoteRequest request) {
        memory.add(2L * request.getSerializedSize(), "<remote_request>");
        byte[] body = request.toByteArray();
        Set<String> problems = new LinkedHashSet<>();
        // Each address gets two attempts, because the other side may just have closed an idle connection.
        for (RemoteAddress address : Iterables.concat(addresses, addresses)) {
            untested.remove(address);
            lastBytesNanos = System.nanoTime();
            try {
                return RemoteResponse.parseFrom(
                        address.send(path, headers, body, this).requireOk().body());
            } catch (InvalidProtocolBufferException malformed) {
                problems.add("the response is not that of Diagon Search");
            } catch (RemoteFailure failure) {
                String reason = String.valueOf(failure.getMessage());
                if (cancellation.isCancelled()) {
                    throw new SearchException(ErrorCode.TASK_CANCELLED, "call was cancelled [" + cluster + "]");
                }
                switch (failure.status()) {
                    case RemoteFailure.TOO_LARGE -> throw new SearchException(ErrorCode.CONTENT_TOO_LONG, reason);
                    case 401, 403 -> {
                        return failed(ErrorCode.FORBIDDEN, "the remote cluster refuses the token: " + reason);
                    }
                    case 429 -> {
                        return failed(ErrorCode.REJECTED_EXECUTION, reason);
                    }
                    case RemoteFailure.NO_RESPONSE, 502, 503, 504 -> problems.add(reason);
                    default -> {
                        return failed(ErrorCode.CONNECT_TRANSPORT, reason);
                    }
                }
                if (isSilent()) {
                    address.suspendAfter(Duration.ZERO);
                }
            }
        }
        return failed(
                ErrorCode.CONNECT_TRANSPORT,
                "remote cluster [" + cluster + "] is unavailable: " + String.join("; ", problems));
    }

    static RemoteResponse failed(ErrorCode code, String reason) {
        return RemoteResponse.newBuilder()
                .setFailure(Failure.newBuilder().setCode(code.number()).setReason(reason))
                .build();
    }

    private boolean isSilent() {
        return System.nanoTime() - lastBytesNanos > LATE.toNanos();
    }

    @Override
    public void onBytes(long bytes) {
        lastBytesNanos = System.nanoTime();
        memory.add(COPIES * bytes, "<remote_response>");
    }

    /** Pings the other addresses meanwhile, so that a silent cluster costs one wait, and not one for each address. */
    @Override
    public void onWait() {
        if (isSilent()) {
            untested.forEach(address -> address.suspendAfter(LATE));
            untested.clear();
        }
    }

    @Override
    public boolean isCancelled() {
        return cancellation.isCancelled();
    }
}
