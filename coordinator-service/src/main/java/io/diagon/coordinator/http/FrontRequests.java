package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.worker.ForwardedRequest;
import io.diagon.protocol.worker.ResponsePart;
import io.diagon.worker.FrameSocket;
import io.diagon.worker.Worker;
import io.diagon.worker.WorkerTask;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The worker answers the requests that {@link WorkerRequests} passes to it. Thread-safe. */
final class FrontRequests implements Worker.Handler {
    private static final Duration STATE_TIME = Duration.ofSeconds(30);
    private static final Duration CPU_OF_JOB = Duration.ofMinutes(5);
    /** The front frames the response anew. */
    private static final Set<String> FRAMING = Set.of("content-length", "transfer-encoding", "connection");

    private final RestDispatcher dispatcher;
    private final NodeProcesses processes;
    private final TaskRegistry tasks;
    private final RestSecurity security;
    private final RequestBodies bodies;
    private final ClusterStateWatcher watcher;

    FrontRequests(
            RestDispatcher dispatcher,
            NodeProcesses processes,
            TaskRegistry tasks,
            RestSecurity security,
            RequestBodies bodies,
            ClusterStateWatcher watcher) {
        this.dispatcher = dispatcher;
        this.processes = processes;
        this.tasks = tasks;
        this.security = security;
        this.bodies = bodies;
        this.watcher = watcher;
    }

    @Override
    public void handle(WorkerTask task, FrameSocket socket) throws IOException {
        ForwardedRequest forwarded = ForwardedRequest.parseFrom(socket.receive(WorkerRequests.MAX_PART_BYTES));
        if (forwarded.hasQuestion()) {
            socket.send(processes.handle(forwarded.getQuestion()));
        } else if (forwarded.hasJob()) {
            socket.send(runJob(forwarded, task));
        } else {
            socket.send(answer(forwarded, task, socket));
        }
    }

    private ByteString runJob(ForwardedRequest forwarded, WorkerTask task) {
        task.limitCpu(CPU_OF_JOB.toNanos());
        task.onChange(task::checkCancelled); // a job must not store its cancellation as a result
        await(forwarded.getState());
        ByteString result = processes.handle(forwarded.getJob());
        task.checkCancelled();
        return result;
    }

    /** Returns the last frame. So the request is counted, and no task any more, when its client has the response. */
    private ByteString answer(ForwardedRequest forwarded, WorkerTask task, FrameSocket socket) throws IOException {
        HttpRequest request = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(forwarded.getMethod()), forwarded.getUri());
        forwarded.getHeadersMap().forEach(request.headers()::set);
        Response response;
        try (RequestBodies.Body body = bodies.open(CurrentUser.name())) {
            task.onCancel(body.memory()::abandon);
            tasks.registerForwarded(
                    forwarded.getTask(), WorkerRequests.describe(request, forwarded.getAction()), task, body.memory());
            body.checkLength(HttpUtil.getContentLength(request, -1L));
            ByteString part;
            do {
                part = socket.receive(WorkerRequests.MAX_PART_BYTES);
                body.add(Unpooled.wrappedBuffer(part.asReadOnlyByteBuffer()));
            } while (!part.isEmpty());
            if (forwarded.getOnlyDecodes()) {
                BodyDecoder.of(request, RequestUri.parse(request.uri()).query(), body, null)
                        .decode(body);
                return body.content();
            }
            await(forwarded.getState());
            RestSecurity.Login login = security.forwarded(request, forwarded.getUser(), forwarded.getAddress());
            response = new Response(socket, login);
            task.onChange(response::announceChange);
            dispatcher.dispatch(
                    request, login, body, null, new HttpResponseStream(response, request, true), task, null);
        }
        return response.lastFrame();
    }

    private void await(WatchStateRequest ofFront) {
        if (!ofFront.getClusterUuid().equals(watcher.current().clusterUuid())
                && watcher.current().known()) {
            watcher.refresh(); // the versions of two clusters have no order
            return;
        }
        Predicate<ClusterState> isReached = state -> state.reaches(ofFront.getTerm(), ofFront.getVersion());
        if (!isReached.test(watcher.current()) && !watcher.await(isReached, STATE_TIME)) {
            throw new SearchException(ErrorCode.WORKER_UNAVAILABLE, "the worker lacks the cluster state of its front");
        }
    }

    /** Other threads send the parts of a long response, so the wait for a slow client has its usual limits. */
    private final class Response implements ResponseChannel {
        private final FrameSocket socket;
        private final RestSecurity.Login login;
        private final ResponsePart.Builder next = ResponsePart.newBuilder();
        private boolean hasSent;
        private CompletableFuture<?> sending = CompletableFuture.allOf();

        Response(FrameSocket socket, RestSecurity.Login login) {
            this.socket = socket;
            this.login = login;
        }

        synchronized void announceChange() {
            if (!hasSent) {
                hasSent = true;
                ResponsePart.Builder part = ResponsePart.newBuilder().setAnnouncesChange(true);
                login.reportTo(part);
                send(part.build());
            }
        }

        /** The request has released its memory by now, and the front limits the wait for its client. */
        ByteString lastFrame() {
            sending.join();
            if (!next.getIsLast()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "the response is incomplete");
            }
            var _ = Thread.interrupted(); // would close the socket
            return next.build().toByteString();
        }

        private void send(ResponsePart part) {
            var _ = Thread.interrupted(); // would close the socket
            try {
                socket.send(part.toByteString());
            } catch (IOException lost) {
                throw new UncheckedIOException(lost);
            }
        }

        @Override
        public ByteBuf newBuffer(int bytes) {
            return Unpooled.wrappedBuffer(new byte[bytes]).clear();
        }

        @Override
        public synchronized Future<?> write(HttpObject part) {
            if (part instanceof HttpResponse head) {
                login.reportTo(next.setStatus(head.status().code()));
                FRAMING.forEach(head.headers()::remove);
                head.headers().forEach(header -> next.putHeaders(header.getKey(), header.getValue()));
            }
            Promise<Boolean> sent = ImmediateEventExecutor.INSTANCE.newPromise();
            if (!(part instanceof HttpContent content)) {
                return sent.setSuccess(true);
            }
            next.setContent(UnsafeByteOperations.unsafeWrap(content.content().nioBuffer()));
            hasSent = true;
            if (next.getIsLast()) {
                return sent.setSuccess(true);
            }
            ResponsePart message = next.build();
            next.clear();
            sending = sending.thenRunAsync(() -> send(message), Thread::startVirtualThread)
                    .whenComplete((_, lost) -> {
                        var _ = lost == null ? sent.setSuccess(true) : sent.setFailure(lost);
                    });
            return sent;
        }

        @Override
        public void finish(HttpObject last, boolean keepAlive) {
            next.setIsLast(true);
            var _ = write(last);
        }

        @Override
        public void close() {}

        @Override
        public boolean isMemoryShort() {
            return bodies.isMemoryShort();
        }
    }
}
