package io.diagon.coordinator.http;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Lets pages of other origins call the API from a browser (Fetch standard, section 3.2). The names are those of
 * OpenSearch.
 *
 * @param allowOrigin origins with commas between them, {@code *}, or a regular expression between slashes
 * @param maxAge how many seconds a browser may remember the answer to a preflight request
 */
@ConfigurationProperties("http.cors")
record Cors(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("") String allowOrigin,
        @DefaultValue("1728000") int maxAge,
        @DefaultValue("OPTIONS,HEAD,GET,POST,PUT,DELETE") String allowMethods,

        @DefaultValue("X-Requested-With,Content-Type,Content-Length")
        String allowHeaders,

        @DefaultValue("false") boolean allowCredentials) {
    /** Longer origins are refused before a regular expression sees them. */
    private static final int MAX_ORIGIN_LENGTH = 300;

    /** Sets the headers of the response if the request comes from an allowed origin, and returns whether it does. */
    boolean admit(HttpRequest request, HttpResponseStream out) {
        String origin = enabled ? request.headers().get(HttpHeaderNames.ORIGIN) : null;
        if (origin == null || !isAllowed(origin)) {
            return false;
        }
        out.header(
                HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN,
                allowOrigin.equals("*") && !allowCredentials ? "*" : origin);
        out.header(HttpHeaderNames.VARY, "origin");
        if (allowCredentials) {
            out.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
        }
        if (isPreflight(request)) {
            out.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, allowMethods);
            out.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, allowHeaders);
            out.header(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, Integer.toString(maxAge));
        }
        return true;
    }

    private boolean isAllowed(String origin) {
        if (allowOrigin.length() > 2 && allowOrigin.startsWith("/") && allowOrigin.endsWith("/")) {
            return origin.length() <= MAX_ORIGIN_LENGTH
                    && origin.matches(allowOrigin.substring(1, allowOrigin.length() - 1));
        }
        return allowOrigin.equals("*")
                || List.of(allowOrigin.split("\\s*,\\s*", -1)).contains(origin);
    }

    /** A browser sends it without credentials. */
    static boolean isPreflight(HttpRequest request) {
        return request.method().equals(HttpMethod.OPTIONS)
                && request.headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
    }

    /**
     * A form on any web page can make a browser send a POST, with the password that it remembers or to a cluster on its
     * own machine.
     */
    static void rejectOtherSites(HttpRequest request) {
        String site =
                request.method().equals(HttpMethod.POST) ? request.headers().get("sec-fetch-site") : null;
        if ("cross-site".equals(site) || "same-site".equals(site)) {
            throw new SearchException(ErrorCode.FORBIDDEN, "requests from other web sites are not permitted");
        }
    }
}
