package io.diagon.coordinator.http;

import io.diagon.text.LowerCase;
import java.util.List;

/** Groups of routes that metrics report together, because they do the same kind of work. */
enum RestApi {
    SEARCH,
    COUNT,
    MSEARCH,
    SCROLL,
    EXPORT,
    POINT_IN_TIME,
    BULK,
    INDEX,
    UPDATE,
    DELETE,
    GET,
    MGET,
    ANALYZE,
    INDEX_ADMIN,
    CLUSTER_ADMIN,
    CAT,
    OTHER;

    String label() {
        return LowerCase.of(name());
    }

    /** @param path a template such as {@code /{index}/_doc/{id}} */
    static RestApi of(RestMethod method, String path) {
        List<String> elements = RestRoutes.elements(path);
        boolean ofIndex = !elements.isEmpty() && elements.getFirst().startsWith("{");
        int named = ofIndex ? 1 : 0;
        if (elements.size() <= named) {
            return ofIndex ? INDEX_ADMIN : OTHER;
        }
        return switch (elements.get(named)) {
            case "_search" -> search(elements.subList(named + 1, elements.size()));
            case "_export" -> EXPORT;
            case "_count" -> COUNT;
            case "_msearch" -> MSEARCH;
            case "_bulk" -> BULK;
            case "_doc", "_create", "_source" -> document(method);
            case "_update" -> UPDATE;
            case "_mget" -> MGET;
            case "_analyze" -> ANALYZE;
            case "_cat" -> CAT;
            case "_cluster", "_nodes", "_tasks", "_snapshot" -> CLUSTER_ADMIN;
            case "_prometheus", "_console" -> OTHER;
            default -> INDEX_ADMIN;
        };
    }

    private static RestApi search(List<String> rest) {
        if (rest.isEmpty()) {
            return SEARCH;
        }
        return switch (rest.getFirst()) {
            case "scroll" -> SCROLL;
            case "point_in_time" -> POINT_IN_TIME;
            case "template" -> SEARCH;
            default -> OTHER;
        };
    }

    private static RestApi document(RestMethod method) {
        return switch (method) {
            case GET, HEAD -> GET;
            case DELETE -> DELETE;
            default -> INDEX;
        };
    }
}
