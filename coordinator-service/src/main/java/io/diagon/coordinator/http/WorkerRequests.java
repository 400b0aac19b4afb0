package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.protocol.worker.ForwardedRequest;
import io.diagon.protocol.worker.ResponsePart;
import io.diagon.settings.ClusterSettings;
import io.diagon.text.LowerCase;
import io.diagon.tracing.Tracing;
import io.diagon.worker.CancelReason;
import io.diagon.worker.FrameSocket;
import io.diagon.worker.Supervisor;
import io.diagon.worker.WorkerCall;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** The front passes requests to its worker, undecoded and with their user, and relays the responses. Thread-safe. */
public final class WorkerRequests {
    /** A part has 256 KiB of content. The first one also names the indices for the audit log. */
    static final int MAX_PART_BYTES = 8 << 20;

    private static final Set<String> CREDENTIALS = Set.of("authorization", "proxy-authorization", "cookie");

    private final Supervisor supervisor;
    private final TaskRegistry tasks;
    private final Supplier<ClusterState> state;

    public WorkerRequests(Supervisor supervisor, TaskRegistry tasks, Supplier<ClusterState> state) {
        this.supervisor = supervisor;
        this.tasks = tasks;
        this.state = state;
    }

    /**
     * An authorized request.
     *
     * @param content the beginning of the body, as the client has sent it
     */
    record Request(
            HttpRequest head,
            Action action,
            ByteString content,
            RequestBodies.Body body,
            Access access,
            Peer peer,
            long startNanos) {}

    /** Returns the body as JSON. Blocks. */
    ByteString decode(Request request) {
        return run(request, newCall(request), task -> socket -> {
            send(request, task, true, socket);
            return socket.receive((bytes, _) -> {
                if (bytes > Placement.MAX_BODY_BYTES) {
                    throw RequestBodies.tooLong(Placement.MAX_BODY_BYTES);
                }
                request.body.reserve(bytes);
            });
        });
    }

    /**
     * Writes the whole response but does not finish it. Blocks.
     *
     * @param isRepeatable whether the request may run twice, unless the worker announces a change
     * @param onStatus runs before the client gets anything
     * @throws UncheckedIOException if the client does not take the response
     */
    void relay(Request request, boolean isRepeatable, HttpResponseStream out, IntConsumer onStatus) {
        WorkerCall call = newCall(request);
        var _ = run(request, call, task -> socket -> {
            if (request.body.rest() != null) {
                call.forbidRepeat();
            }
            send(request, task, false, socket);
            if (!isRepeatable) {
                call.forbidRepeat();
            }
            ResponsePart part;
            do {
                part = FrameSocket.parse(socket.receive(MAX_PART_BYTES), ResponsePart.parser());
                call.forbidRepeat();
                part.getDenialsList().forEach(request.access.denials());
                part = withoutTargets(part, request.access);
                if (!part.getAnnouncesChange()) {
                    relay(part, out, onStatus);
                }
            } while (!part.getIsLast());
            return part;
        });
    }

    /** Passes the names to the audit log. The content is a view of their frame, and may wait for a slow client. */
    private static ResponsePart withoutTargets(ResponsePart part, Access access) {
        part.getTargetsList().forEach(access.targets());
        return part.getTargetsCount() <= 1
                ? part
                : part.toBuilder()
                        .clearTargets()
                        .setContent(ByteString.copyFrom(part.getContent().asReadOnlyByteBuffer()))
                        .build();
    }

    private static void relay(ResponsePart part, HttpResponseStream out, IntConsumer onStatus) {
        if (part.getStatus() != 0) {
            part.getHeadersMap().forEach(out::header);
            out.status(part.getStatus());
            onStatus.accept(part.getStatus());
        }
        try {
            out.relay(part.getContent(), part.getIsLast());
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    /** The request is a task of the front too, so users see and cancel it while it waits for the worker. */
    private <T> T run(Request request, WorkerCall call, Function<Task, WorkerCall.Exchange<T>> exchange) {
        Runnable cancel = () -> {
            call.cancel(CancelReason.REQUESTED);
            BodyStream rest = request.body.rest();
            if (rest != null) {
                rest.fail(CancelReason.REQUESTED.toException());
            }
        };
        return tasks.callInWorker(
                describe(request.head, request.action.permission()),
                cancel,
                task -> supervisor.call(call, exchange.apply(task)));
    }

    /** Leaves out the parameters, which may have secrets. */
    static TaskRegistry.Request describe(HttpRequest head, String action) {
        return new TaskRegistry.Request(
                action,
                () -> head.method() + " " + head.uri().split("\\?", 2)[0],
                head.headers().get(Tracing.OPAQUE_ID));
    }

    private WorkerCall newCall(Request request) {
        Duration limit = ClusterSettings.REQUEST_TIMEOUT.in(state.get().settings());
        WorkerCall call = new WorkerCall(request.access.user().principal(), request.startNanos, limit);
        request.body.memory().onAbandon(() -> call.cancel(CancelReason.DISCONNECT));
        return call;
    }

    private void send(Request request, Task task, boolean onlyDecodes, FrameSocket socket) throws IOException {
        ForwardedRequest.Builder head = ForwardedRequest.newBuilder()
                .setMethod(request.head.method().name())
                .setUri(request.head.uri())
                .setUser(request.access.user().origin())
                .setAddress(request.peer.address())
                .setState(state.get().watchRequest())
                .setTask(task.number())
                .setAction(task.action())
                .setOnlyDecodes(onlyDecodes);
        for (var header : request.head.headers()) {
            String name = LowerCase.of(header.getKey());
            if (!CREDENTIALS.contains(name) && !head.containsHeaders(name)) {
                head.putHeaders(name, header.getValue());
            }
        }
        socket.sendLater(head.build().toByteString());
        if (!request.content.isEmpty()) {
            socket.sendLater(request.content);
        }
        BodyStream rest = request.body.rest();
        if (rest != null) {
            for (ByteString part = rest.take(); !part.isEmpty(); part = rest.take()) {
                socket.sendLater(part);
            }
        }
        socket.send(ByteString.EMPTY);
    }
}
