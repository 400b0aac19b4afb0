package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.cluster.PendingResult;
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
import java.util.concurrent.ScheduledFuture;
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
final class RestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RestDispatcher.class);

    private final RestRoutes routes;
    private final RestMetrics metrics;
    private final Cors cors;
    private final Tracing tracing;
    private final @Nullable WorkerRequests worker;
    private final ConsoleFiles console = new ConsoleFiles();

    /** @param worker null: this process does all the work */
    RestDispatcher(
            RestRoutes routes, RestMetrics metrics, Cors cors, Tracing tracing, @Nullable WorkerRequests worker) {
        this.worker = worker;
        this.tracing = tracing;
        this.cors = cors;
        this.routes = routes;
        this.metrics = metrics;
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
        new Exchange(request, login, body, out, scope, loop).start(rejection);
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
        /** Lets the worker answer; null: the request cannot move. */
        private @Nullable Runnable move;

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

        void start(@Nullable Exception rejection) {
            metrics.requestStarted();
            if (opaqueId != null) {
                out.header(Tracing.OPAQUE_ID, opaqueId);
            }
            if (rejection == null && ConsoleFiles.serves(request)) {
                Thread.startVirtualThread(this::serveConsole);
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
                Map<String, String> parameters = new HashMap<>(query);
                bind(ofPath, match.variables(), parameters);
                if (!isAllowedOrigin) {
                    Cors.rejectOtherSites(request);
                }
                Access access = login.authorize(route.action(), parameters.getOrDefault("index", ""));
                route.requests().increment();
                trace = loop == null
                        ? tracing.beginInWorker(request.headers()::get)
                        : tracing.begin(() -> method + " " + route.path(), request.headers()::get);
                parameters.computeIfPresent("index", (_, indices) -> access.inTenant(indices));
                BodyDecoder decoder = BodyDecoder.of(request, query, body, route.otherContentType());
                if (login.isGuest() && decoder.isNeeded()) {
                    throw SearchException.invalid("a request without a login must have plain JSON");
                }
                Target target = new Target(method, path, parameters, access);
                if (worker != null
                        && scope instanceof FrontScope front
                        && startsInWorker(worker, front, route, decoder, target)) {
                    return;
                }
                if (loop == null
                        || (route.isNonBlocking() && !decoder.isNeeded() && EventLoops.isShortWork(body.size()))) {
                    handle(route, decoder, target);
                } else {
                    Thread.startVirtualThread(() -> handle(route, decoder, target));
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
            front.limitToSmallWork(route.placement() != Placement.FRONT);
            if (route.placement() == Placement.FRONT) {
                if (body.rest() != null) {
                    throw RequestBodies.tooLong(Placement.MAX_BODY_BYTES);
                }
                if (decoder.isNeeded()) {
                    Thread.startVirtualThread(() -> handleDecoded(() -> to.decode(forwarded), route, target));
                }
                return decoder.isNeeded();
            }
            boolean isRead = route.action().isRead();
            move = () -> relay(
                    to,
                    forwarded,
                    isRead || target.method() == RestMethod.GET || route.placement() == Placement.SMALL_WRITE);
            if (body.rest() == null
                    && request.uri().length() <= Placement.MAX_URL_LENGTH
                    && decoder.isSmall(body.size(), route.placement().maxBytes())
                    && query.getOrDefault(GlobalParameters.FILTER_PATH.name(), "")
                                    .length()
                            <= PathFilter.SHORT_LENGTH
                    && (!isRead || ContentFormat.of(query) == ContentFormat.JSON)) {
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
            cause = null;
            trace.inject(request.headers()::set);
            Thread.startVirtualThread(() -> {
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

        private record Target(RestMethod method, String path, Map<String, String> parameters, Access access) {}

        private void handle(RestRoute route, BodyDecoder decoder, Target target) {
            inContext(() -> {
                RestResponse response;
                try {
                    Attempt<RestResponse> attempt = Attempt.of(() -> call(route, decoder, target));
                    if (attempt.needs(Attempt.Threads.WORKERS) && EventLoops.isCurrentThread()) {
                        Thread.startVirtualThread(() -> handle(route, decoder, target));
                        return;
                    }
                    response = attempt.get();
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
                                    Thread.startVirtualThread(() -> advance(pending));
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
                inContext(() -> advanceIfReady(pending));
            });
        }

        private void advanceIfReady(PendingResult<RestResponse> pending) {
            try {
                if (pending.isReady()) {
                    advance(pending);
                } else {
                    Thread.startVirtualThread(() -> advance(pending));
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
                CurrentUser.run(body.memory().user(), () -> scope.run(() -> trace.run(work)));
            }
        }

        private RestResponse call(RestRoute route, BodyDecoder decoder, Target target) {
            decoder.decode(body);
            if (scope.isInFront() && body.size() > route.placement().maxBytes()) {
                scope.requireWorker();
            }
            return route.handler()
                    .handle(new RestRequest(
                            target.method(),
                            target.path(),
                            new ParameterValues(target.parameters()),
                            body.content(),
                            scope instanceof FrontScope front ? front.memory() : body.memory(),
                            target.access(),
                            login.peer()));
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
            if (move != null && scope instanceof FrontScope front && front.moves()) {
                moveToWorker(front);
                return;
            }
            try {
                audit(response.status());
                write(response);
            } catch (Attempt.Abandoned tooLong) {
                out.reset();
                Thread.startVirtualThread(() -> inContext(() -> respond(response)));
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
                ResponseWriter.write(onFailure(failure), query, out);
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

    private static void bind(RestRoute route, List<String> values, Map<String, String> parameters) {
        for (int i = 0; i < values.size(); i++) {
            parameters.put(route.variables().get(i), values.get(i));
        }
        parameters.computeIfPresent("index", (_, names) -> DateMathNames.resolve(names, System.currentTimeMillis()));
    }
}
