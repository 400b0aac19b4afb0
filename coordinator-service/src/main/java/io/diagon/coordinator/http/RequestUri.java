package io.diagon.coordinator.http;

import io.diagon.error.SearchException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The target of a request.
 *
 * @param rawPath still has its escapes
 * @param query the decoded URL parameters
 */
record RequestUri(String rawPath, Map<String, String> query) {
    private static final String OLD_PLUGINS = "/_opendistro/";

    static RequestUri parse(String uri) {
        int mark = uri.indexOf('?');
        return new RequestUri(
                mark < 0 ? uri : uri.substring(0, mark), parseQuery(mark < 0 ? "" : uri.substring(mark + 1)));
    }

    /** Decodes the elements after splitting the path, because they may contain encoded slashes. */
    List<String> elements() {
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
