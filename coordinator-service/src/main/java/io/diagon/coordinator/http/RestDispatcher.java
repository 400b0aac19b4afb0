package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.error.Attempt;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestScope;
import io.diagon.tracing.Trace;
import io.diagon.tracing.Tracing;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Processes every request of the REST API: finds its route, authorizes it, calls the handler, writes the response or
 * the error, and records metrics. The file has over 400 lines, because all these steps share the state of a
 * request.
 */
final class RestDispatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestDispatcher.class);
    /**
     * A platform thread waits for the worker in the kernel. A virtual one also wakes two pollers and a carrier,
     * which took 6 % of a short SQL query. It needs less memory, so it takes the further requests.
     */
    private static final Executor RELAYS = new ThreadPoolExecutor(
            0,
            32,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("diagon-relay-", 0).daemon().factory(),
            (relay, _) -> Thread.startVirtualThread(relay));

    private final RestRoutes routes;
    private final RestMetrics metrics;
    private final Cors cors;
    private final Tracing tracing;
    private final @Nullable WorkerRequests worker;
    private final ConsoleFiles console = new ConsoleFiles();
    private final UserTurns turns = new UserTurns();

    /** @param worker null: this process does all the work */
    RestDispatcher(
            RestRoutes routes, RestMetrics metrics, Cors cors, Tracing tracing, @Nullable WorkerRequests worker) {
        this.worker = worker;
        this.tracing = tracing;
        this.cors = cors;
        this.routes = routes;
        this.metrics = metrics;
        if (worker != null) {
            turns.watchCarriers();
        }
    }

    @Override
    public void close() {
        turns.close();
    }

    boolean hasWorker() {
        return worker != null;
    }

    /**
     * Processes a request.
     *
     * @param rejection why the request is rejected without being processed; null: it is processed
     * @param loop runs the caller, so work that may block moves to a virtual thread; null: the caller does all work
     */
    void dispatch(
            HttpRequest request,
            RestSecurity.Login login,
            RequestBodies.Body body,
            @Nullable Exception rejection,
            HttpResponseStream out,
            RequestScope scope,
            @Nullable EventLoop loop) {
        new Exchange(request, login, body, out, scope, loop).startInTurn(rejection);
    }

    /** One request and its response. */
    private final class Exchange {
        private final long startNanos = System.nanoTime();
        private final HttpRequest request;
        private final RestSecurity.Login login;
        private final RequestBodies.Body body;
        private final HttpResponseStream out;
        private final RequestScope scope;
        private final @Nullable EventLoop loop;
        /** The body before it is decoded. */
        private final ByteString sent;

        private final @Nullable String opaqueId;
        private Map<String, String> query = Map.of();
        private RestApi api = RestApi.OTHER;
        private @Nullable Throwable cause;
        private boolean isAudited;
        private Trace trace = Trace.NONE;
        /** Lets the worker answer if the scope says so; null: there is none, or it has the request already. */
        private @Nullable Runnable move;
        /** Whether the request changes nothing, and the length of its response is still unknown. */
        private boolean mayMoveForResponse;
        /** Only a request in the share of a user may wait. Nothing would limit the others after a disconnect. */
        private boolean takesTurns;

        Exchange(
                HttpRequest request,
                RestSecurity.Login login,
                RequestBodies.Body body,
                HttpResponseStream out,
                RequestScope scope,
                @Nullable EventLoop loop) {
            this.scope = scope;
            this.sent = body.content();
            this.isAudited = loop == null; // by the front
            this.request = request;
            this.login = login;
            this.body = body;
            this.out = out;
            this.loop = loop;
            this.opaqueId = request.headers().get(Tracing.OPAQUE_ID);
        }

        void startInTurn(@Nullable Exception rejection) {
            takesTurns = rejection == null && login.refusal() == null && !login.isGuest();
            inTurn(() -> start(rejection));
        }

        private void inTurn(Runnable step) {
            if (takesTurns && loop != null) {
                turns.run(loop, login.user(), step);
            } else {
                step.run();
            }
        }

        private void onOtherThread(Runnable step) {
            if (takesTurns || login.isGuest()) {
                turns.start(login.user(), step);
            } else {
                Thread.startVirtualThread(step);
            }
        }

        private void start(@Nullable Exception rejection) {
            metrics.requestStarted();
            if (opaqueId != null) {
                out.header(Tracing.OPAQUE_ID, opaqueId);
            }
            if (rejection == null && ConsoleFiles.serves(request)) {
                onOtherThread(this::serveConsole);
                return;
            }
            boolean isAllowedOrigin = cors.admit(request, out);
            if (rejection == null && isAllowedOrigin && Cors.isPreflight(request)) {
                isAudited = true; // it has no credentials, and is no failed login
                respond(RestResponse.text(""));
                return;
            }
            Exception refusal = rejection == null ? login.refusal() : rejection;
            if (refusal != null) {
                respond(onFailure(refusal));
                return;
            }
            try {
                String uri = request.uri();
                RequestUri parsed = RequestUri.parse(uri);
                String path = parsed.rawPath();
                query = parsed.query();
                String format = ContentFormat.accepted(
                        request.headers().get(HttpHeaderNames.ACCEPT),
                        request.headers().get(HttpHeaderNames.CONTENT_TYPE));
                if (format != null) {
                    query.putIfAbsent(GlobalParameters.FORMAT.name(), format);
                }
                RestMethod method = RestMethod.of(request.method().name());
                RestRoutes.Match match = routes.find(parsed.elements());
                RestRoute ofPath = match == null ? null : selectRoute(match, method);
                if (match == null || ofPath == null) {
                    respond(notFoundOrNotAllowed(match, method, uri, out));
                    return;
                }
                RestRoute route = routes.withVariables(ofPath, query.keySet());
                api = route.api();
                route.checkParameters(path, query);
                if (!isAllowedOrigin) {
                    Cors.rejectOtherSites(request);
                }
                Access access = login.authorize(route.action());
                route.requests().increment();
                trace = loop == null
                        ? tracing.beginInWorker(request.headers()::get)
                        : tracing.begin(() -> method + " " + route.path(), request.headers()::get);
                BodyDecoder decoder = BodyDecoder.of(request, query, body, route.otherContentType());
                if (login.isGuest() && decoder.isNeeded()) {
                    throw SearchException.invalid("a request without a login must have plain JSON");
                }
                Target target = new Target(method, path, ofPath.variables(), match.variables(), access);
                if (worker != null
                        && scope instanceof FrontScope front
                        && startsInWorker(worker, front, route, decoder, target)) {
                    return;
                }
                if (loop == null
                        || (route.isNonBlocking() && !decoder.isNeeded() && EventLoops.isShortWork(body.size()))) {
                    handle(route, decoder, target);
                } else {
                    onOtherThread(() -> handle(route, decoder, target));
                }
            } catch (RuntimeException | Error failure) {
                respond(onFailure(failure));
            }
        }

        /** Returns false if the front makes the first attempt. */
        private boolean startsInWorker(
                WorkerRequests to, FrontScope front, RestRoute route, BodyDecoder decoder, Target target) {
            var forwarded = new WorkerRequests.Request(
                    request, route.action(), sent, body, target.access(), login.peer(), front.startNanos());
            boolean isRead = route.action().isRead();
            boolean changesNothing = isRead || target.method() == RestMethod.GET;
            move = () -> relay(to, forwarded, changesNothing || route.placement() == Placement.SMALL_WRITE);
            if (!route.placement().isMovable()) {
                if (body.rest() != null) {
                    throw RequestBodies.tooLong(route.placement().maxBytes());
                }
                if (request.uri().length() > Placement.MAX_FIXED_URL_LENGTH) {
                    throw SearchException.invalid(
                            "the URL has more than [" + Placement.MAX_FIXED_URL_LENGTH + "] characters");
                }
                if (decoder.isNeeded()) {
                    onOtherThread(() -> handleDecoded(() -> to.decode(forwarded), route, target));
                }
                return decoder.isNeeded();
            }
            if (body.rest() == null
                    && !turns.isSlow(login.user())
                    && request.uri().length() <= Placement.MAX_URL_LENGTH
                    && decoder.isSmall(body.size(), route.placement().maxBytes())
                    && query.getOrDefault(GlobalParameters.FILTER_PATH.name(), "")
                                    .length()
                            <= PathFilter.SHORT_LENGTH
                    && (!isRead || ContentFormat.of(query) == ContentFormat.JSON)
                    && front.tryEnter(route.placement())) {
                mayMoveForResponse = changesNothing;
                return false;
            }
            moveToWorker(front);
            return true;
        }

        private void handleDecoded(Supplier<ByteString> decoding, RestRoute route, Target target) {
            try {
                ByteString json = CurrentUser.call(body.memory().user(), decoding);
                body.rewrite((_, decoded) -> json.writeTo(decoded));
            } catch (IOException | RuntimeException failure) {
                respond(onFailure(failure));
                return;
            }
            handle(route, BodyDecoder.NONE, target);
        }

        private void moveToWorker(FrontScope front) {
            Runnable relay = Objects.requireNonNull(move);
            move = null;
            mayMoveForResponse = false;
            out.allowChunks(true);
            cause = null;
            trace.inject(request.headers()::set);
            RELAYS.execute(() -> {
                front.memory().abandon(); // the actions that wait for this may hold the first attempt
                front.memory().close();
                CurrentUser.run(body.memory().user(), relay);
            });
        }

        private void relay(WorkerRequests to, WorkerRequests.Request forwarded, boolean isRepeatable) {
            try {
                to.relay(forwarded, isRepeatable, out, this::audit);
                finish();
            } catch (RuntimeException failure) {
                if (!out.hasStarted()) {
                    respond(onFailure(failure));
                    return;
                }
                out.abort();
                LOG.debug("response could not be relayed", failure);
            }
            end();
        }

        private void serveConsole() {
            try {
                respond(console.respond(request, login.refusal() != null));
            } catch (RuntimeException failure) {
                respond(onFailure(failure));
            }
        }

        /** The names and the values are those of the variables in the path. */
        private record Target(RestMethod method, String path, List<String> names, List<String> values, Access access) {}

        private void handle(RestRoute route, BodyDecoder decoder, Target target) {
            inContext(() -> {
                RestResponse response;
                long allocated = move == null ? 0 : FrontScope.allocatedBytes();
                try {
                    Attempt<RestResponse> attempt = Attempt.of(() -> call(route, decoder, target));
                    if (attempt.needs(Attempt.Threads.WORKERS) && EventLoops.isCurrentThread()) {
                        onOtherThread(() -> handle(route, decoder, target));
                        return;
                    }
                    response = attempt.get();
                    if (move != null && scope instanceof FrontScope front) {
                        front.hold(FrontScope.allocatedBytes() - allocated);
                    }
                } catch (RuntimeException | Error failure) {
                    response = onFailure(failure);
                }
                respondOrWait(response);
            });
        }

        private void respondOrWait(RestResponse response) {
            if (!(response instanceof RestResponse.PendingResponse waiting)) {
                respond(response);
            } else if (loop == null || !EventLoops.isCurrentThread()) {
                advance(waiting.pending());
            } else {
                await(waiting.pending(), loop);
            }
        }

        /**
         * Takes the next step on the thread that receives the last response of a data node. If the step may block, a
         * virtual thread takes it.
         */
        private void await(PendingResult<RestResponse> pending, EventLoop timers) {
            AtomicBoolean woken = new AtomicBoolean();
            long wakeAt = pending.responses().wakeAt();
            ScheduledFuture<?> timer = wakeAt == PendingResult.Responses.NEVER
                    ? null
                    : timers.schedule(
                            () -> {
                                if (woken.compareAndSet(false, true)) {
                                    onOtherThread(() -> advance(pending));
                                }
                            },
                            wakeAt - System.nanoTime(),
                            TimeUnit.NANOSECONDS);
            pending.responses().whenReady(() -> {
                if (!woken.compareAndSet(false, true)) {
                    return;
                }
                if (timer != null) {
                    timer.cancel(false);
                }
                inTurn(() -> inContext(() -> advanceIfReady(pending)));
            });
        }

        private void advanceIfReady(PendingResult<RestResponse> pending) {
            try {
                if (pending.isReady()) {
                    advance(pending);
                } else {
                    onOtherThread(() -> advance(pending));
                }
            } catch (RuntimeException failure) {
                respond(onFailure(failure));
            }
        }

        private void advance(PendingResult<RestResponse> pending) {
            inContext(() -> {
                RestResponse response;
                try {
                    PendingResult<RestResponse> rest = pending.advance();
                    response = rest.isDone() ? rest.finish() : new RestResponse.PendingResponse(rest);
                } catch (RuntimeException | Error failure) {
                    response = onFailure(failure);
                }
                respondOrWait(response);
            });
        }

        /**
         * Works for the request's user and in its trace, and adds the client's {@code X-Opaque-Id} to everything that
         * is logged meanwhile.
         */
        private void inContext(Runnable work) {
            try (var _ = opaqueId == null ? null : MDC.putCloseable("opaque_id", opaqueId)) {
                if (move != null && scope instanceof FrontScope front && turns.isSlow(login.user())) {
                    front.startMove();
                }
                CurrentUser.run(body.memory().user(), () -> scope.run(() -> trace.run(work)));
            }
        }

        private RestResponse call(RestRoute route, BodyDecoder decoder, Target target) {
            decoder.decode(body);
            if (scope instanceof FrontScope front) {
                enter(front, route);
            }
            Map<String, String> parameters = new HashMap<>(query);
            for (int i = 0; i < target.values().size(); i++) {
                parameters.put(target.names().get(i), target.values().get(i));
            }
            if (route.action() == Action.UNSUPPORTED) {
                parameters.remove("index"); // a refusal accepts any parameter, and resolves none
            }
            parameters.computeIfPresent(
                    "index",
                    (_, names) -> target.access().inTenant(DateMathNames.resolve(names, System.currentTimeMillis())));
            login.checkIndices(target.access(), parameters.getOrDefault("index", ""));
            return route.handler()
                    .handle(new RestRequest(
                            target.method(),
                            target.path(),
                            new ParameterValues(parameters),
                            body.content(),
                            request.headers().get(HttpHeaderNames.CONTENT_TYPE, ""),
                            scope instanceof FrontScope front ? front.memory() : body.memory(),
                            target.access(),
                            login.peer()));
        }

        private void enter(FrontScope front, RestRoute route) {
            Placement placement = route.placement();
            if (placement != Placement.WORKER) {
                front.describe(new TaskRegistry.Request(route.action().permission(), () -> "", opaqueId));
            }
            if (worker == null) {
                return;
            }
            if (body.size() > placement.maxBytes()) {
                front.preferWorker();
                throw RequestBodies.tooLong(placement.maxBytes());
            }
            if (placement.isIntricate(body.content())) {
                front.preferWorker();
            }
            if (placement == Placement.ADMINISTRATION) {
                front.spendOnAdministration((long) body.size() + request.uri().length());
            } else if (!placement.isMovable()) {
                front.awaitEntry(placement);
            }
        }

        private RestResponse onFailure(Throwable failure) {
            cause = scope.explain(failure);
            return RestErrors.response(cause);
        }

        private void audit(int status) {
            if (!isAudited) {
                isAudited = true;
                login.answered(status);
            }
        }

        private void respond(RestResponse response) {
            respond(response, false);
        }

        /** @param isLong whether the response has exceeded one chunk */
        private void respond(RestResponse response, boolean isLong) {
            if (move != null
                    && scope instanceof FrontScope front
                    && (front.hasMoved()
                            || (isLong && isTooLong(response))
                            || (!mayMoveForResponse && front.moves()))) {
                moveToWorker(front);
                return;
            }
            try {
                audit(response.status());
                out.allowChunks(!mayMoveForResponse);
                write(response);
            } catch (Attempt.Abandoned tooLong) {
                out.reset();
                onOtherThread(() -> inContext(() -> respond(response, true)));
                return;
            } catch (IOException | RuntimeException | Error thrown) {
                Throwable failure = scope.explain(thrown);
                out.abort();
                if (response instanceof RestResponse.StreamResponse) {
                    LOG.warn("a stream ends before its last row [{}]", failure.toString());
                }
                LOG.debug("response could not be sent", failure);
            }
            end();
        }

        /** A few objects can make a huge response, such as empty buckets with a long name in each. */
        private boolean isTooLong(RestResponse response) {
            boolean mayMove = mayMoveForResponse;
            mayMoveForResponse = false;
            return mayMove
                    && response instanceof RestResponse.JsonResponse json
                    && ResponseWriter.exceeds(json, query, Placement.MAX_RESPONSE_BYTES);
        }

        private void end() {
            trace.end();
            body.close();
            metrics.requestEnded();
        }

        private void write(RestResponse response) throws IOException {
            // The challenge would open the login dialog of the browser in front of that of the console.
            if (response.status() == ErrorCode.UNAUTHENTICATED.status()
                    && !request.headers().contains(RestSecurity.CONSOLE_HEADER)) {
                out.header(HttpHeaderNames.WWW_AUTHENTICATE, login.challenge());
            }

            try {
                ResponseWriter.write(response, query, out);
            } catch (RuntimeException | Error failure) {
                if (out.hasStarted() || failure instanceof Attempt.Abandoned) {
                    throw failure;
                }
                out.reset();
                if (!scope.hasMoved()) {
                    ResponseWriter.write(onFailure(failure), query, out);
                }
            }
            if (mayMoveForResponse && scope instanceof FrontScope front && front.moves()) {
                throw new Attempt.Abandoned(); // the writer has proved costly, and has sent nothing
            }
            metrics.countIfRejected(out.status(), cause);
            finish();
        }

        private void finish() {
            out.finish();
            (out.status() < 500 ? trace : trace.failed(Integer.toString(out.status())))
                    .tag("http.response.status_code", out.status());
            metrics.recordResponse(api, out.status(), System.nanoTime() - startNanos);
        }
    }

    /** HEAD uses the route of GET if it has none of its own. The HTTP server drops the body. */
    private static @Nullable RestRoute selectRoute(RestRoutes.Match match, RestMethod method) {
        RestRoute route = match.routes().get(method);
        return route == null && method == RestMethod.HEAD ? match.routes().get(RestMethod.GET) : route;
    }

    private static RestResponse notFoundOrNotAllowed(
            RestRoutes.@Nullable Match match, RestMethod method, String uri, HttpResponseStream out) {
        if (match == null) {
            return RestResponse.object(
                    400,
                    json -> json.writeStringProperty(
                            "error", "no handler found for uri [" + uri + "] and method [" + method + "]"));
        }
        String allowed =
                match.routes().keySet().stream().sorted().map(Enum::name).collect(Collectors.joining(", "));
        out.header("Allow", allowed.replace(", ", ","));
        if (method == RestMethod.OPTIONS) {
            return RestResponse.text("");
        }
        return RestErrors.plain(
                405,
                "Incorrect HTTP method for uri [" + uri + "] and method [" + method + "], allowed: [" + allowed + "]");
    }
}
