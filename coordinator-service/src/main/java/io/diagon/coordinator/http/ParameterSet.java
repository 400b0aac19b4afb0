package io.diagon.coordinator.http;

import java.util.List;
import java.util.stream.Stream;

/** The URL parameters that a route lists when it is registered: one {@link Parameter}, or a group that routes share. */
@FunctionalInterface
public interface ParameterSet {
    List<Parameter<?>> parameters();

    static ParameterSet of(ParameterSet... parts) {
        List<Parameter<?>> all =
                Stream.of(parts).flatMap(part -> part.parameters().stream()).toList();
        return () -> all;
    }

    /** The same names for a route on which they have no effect; see {@link Parameter#withoutEffect}. */
    static ParameterSet withoutEffect(String reason, ParameterSet... parts) {
        return of(of(parts).parameters().stream()
                .map(parameter -> Parameter.withoutEffect(parameter.name(), reason))
                .toArray(ParameterSet[]::new));
    }
}
