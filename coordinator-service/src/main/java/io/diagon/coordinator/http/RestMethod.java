package io.diagon.coordinator.http;

import io.diagon.error.SearchException;

public enum RestMethod {
    GET,
    HEAD,
    POST,
    PUT,
    DELETE,
    OPTIONS,
    PATCH,
    TRACE,
    CONNECT;

    static RestMethod of(String name) {
        try {
            return valueOf(name);
        } catch (IllegalArgumentException unknown) {
            throw SearchException.invalid("unknown HTTP method [" + name + "]", unknown);
        }
    }
}
