package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.error.Attempt;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.tracing.Trace;
import io.diagon.tracing.Tracing;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private static final String OLD_PLUGINS = "/_opendistro/";

    private final RestRoutes routes;
    private final RestMetrics metrics;
    private final Cors cors;
    private final Tracing tracing;
    private final ConsoleFiles console = new ConsoleFiles();

    RestDispatcher(RestRoutes routes, RestMetrics metrics, Cors cors, Tracing tracing) {
        this.tracing = tracing;
        this.cors = cors;
        this.routes = routes;
        this.metrics = metrics;
    }

    /**
     * Processes a request. Must be called on the event loop of its connection. Work that may block moves to a virtual
     * thread.
     *
     * @param rejection why the request is rejected without being processed; null: it is processed
     */
    void dispatch(
            HttpRequest request,
            RestSecurity.Login login,
            RequestBodies.Body body,
            @Nullable Exception rejection,
            HttpResponseStream out,
            EventLoop loop) {
        new Exchange(request, login, body, out, loop).start(rejection);
    }

    /** One request and its response. */
    private final class Exchange {
        private final long startNanos = System.nanoTime();
        private final HttpRequest request;
        private final RestSecurity.Login login;
        private final RequestBodies.Body body;
        private final HttpResponseStream out;
        private final EventLoop loop;
        private final @Nullable String opaqueId;
        private Map<String, String> query = Map.of();
        private RestApi api = RestApi.OTHER;
        private @Nullable Throwable cause;
        private boolean isAudited;
        private Trace trace = Trace.NONE;

        Exchange(
                HttpRequest request,
                RestSecurity.Login login,
                RequestBodies.Body body,
                HttpResponseStream out,
                EventLoop loop) {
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
                int mark = uri.indexOf('?');
                String path = mark < 0 ? uri : uri.substring(0, mark);
                query = parseQuery(mark < 0 ? "" : uri.substring(mark + 1));
                String format = ContentFormat.accepted(
                        request.headers().get(HttpHeaderNames.ACCEPT),
                        request.headers().get(HttpHeaderNames.CONTENT_TYPE));
                if (format != null) {
                    query.putIfAbsent(GlobalParameters.FORMAT.name(), format);
                }
                RestMethod method = RestMethod.of(request.method().name());
                RestRoutes.Match match = routes.find(decodedElements(path));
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
                trace = tracing.begin(() -> method + " " + route.path(), request.headers()::get);
                parameters.computeIfPresent("index", (_, indices) -> access.inTenant(indices));
                BodyDecoder decoder = BodyDecoder.of(request, query, body, route.otherContentType());
                if (login.isGuest() && decoder.isNeeded()) {
                    throw SearchException.invalid("a request without a login must have plain JSON");
                }
                Runnable work = () -> handle(route, decoder, new Target(method, path, parameters, access));
                if (route.isNonBlocking() && !decoder.isNeeded() && EventLoops.isShortWork(body.size())) {
                    work.run();
                } else {
                    Thread.startVirtualThread(work);
                }
            } catch (RuntimeException | Error failure) {
                respond(onFailure(failure));
            }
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
                    if (attempt.needs(Attempt.Threads.WORKERS)
                            && !Thread.currentThread().isVirtual()) {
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
            } else if (Thread.currentThread().isVirtual()) {
                advance(waiting.pending());
            } else {
                await(waiting.pending());
            }
        }

        /**
         * Takes the next step on the thread that receives the last response of a data node. If the step may block, a
         * virtual thread takes it.
         */
        private void await(PendingResult<RestResponse> pending) {
            AtomicBoolean woken = new AtomicBoolean();
            long wakeAt = pending.responses().wakeAt();
            ScheduledFuture<?> timer = wakeAt == PendingResult.Responses.NEVER
                    ? null
                    : loop.schedule(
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
                trace.run(() -> advanceIfReady(pending));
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
            if (opaqueId == null) {
                CurrentUser.run(body.memory().user(), () -> trace.run(work));
                return;
            }
            try (var _ = MDC.putCloseable("opaque_id", opaqueId)) {
                CurrentUser.run(body.memory().user(), () -> trace.run(work));
            }
        }

        private RestResponse call(RestRoute route, BodyDecoder decoder, Target target) {
            decoder.decode(body);
            return route.handler()
                    .handle(new RestRequest(
                            target.method(),
                            target.path(),
                            new ParameterValues(target.parameters()),
                            body.content(),
                            body.memory(),
                            target.access(),
                            login.peer()));
        }

        private RestResponse onFailure(Throwable failure) {
            cause = failure;
            return RestErrors.response(failure);
        }

        private void respond(RestResponse response) {
            try {
                if (!isAudited) {
                    isAudited = true;
                    login.answered(response.status());
                }
                write(response);
            } catch (Attempt.Abandoned tooLong) {
                out.reset();
                Thread.startVirtualThread(() -> inContext(() -> respond(response)));
                return;
            } catch (IOException | RuntimeException | Error failure) {
                out.abort();
                if (response instanceof RestResponse.StreamResponse) {
                    LOG.warn("a stream ends before its last row [{}]", failure.toString());
                }
                LOG.debug("response could not be sent", failure);
            }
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
            RestResponse written = response;
            try {
                ResponseWriter.write(response, query, out);
            } catch (RuntimeException | Error failure) {
                if (out.hasStarted() || failure instanceof Attempt.Abandoned) {
                    throw failure;
                }
                out.reset();
                written = onFailure(failure);
                ResponseWriter.write(written, query, out);
            }
            out.finish();
            (written.status() < 500 ? trace : trace.failed(Integer.toString(written.status())))
                    .tag("http.response.status_code", written.status());
            metrics.recordResponse(api, written.status(), System.nanoTime() - startNanos, cause);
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

    /** Decodes the elements after splitting the path, because they may contain encoded slashes. */
    private static List<String> decodedElements(String rawPath) {
        // The plugins of OpenSearch still answer under their name in Open Distro.
        String path =
                rawPath.startsWith(OLD_PLUGINS) ? "/_plugins/" + rawPath.substring(OLD_PLUGINS.length()) : rawPath;
        List<String> elements = RestRoutes.elements(path);
        if (path.indexOf('%') >= 0) {
            elements.replaceAll(element -> decode(element.replace("+", "%2B")));
        }
        return elements;
    }

    private static Map<String, String> parseQuery(String rawQuery) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (rawQuery.isEmpty()) {
            return parameters;
        }
        for (String pair : rawQuery.split("&", -1)) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = decode(equals < 0 ? pair : pair.substring(0, equals));
                parameters.put(name, equals < 0 ? "" : decode(pair.substring(equals + 1)));
            }
        }
        return parameters;
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            throw SearchException.invalid("malformed escape in the URI [" + text + "]", malformed);
        }
    }
}
