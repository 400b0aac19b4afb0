package io.diagon.coordinator.http;

import java.util.List;

/** The URL parameters that every route accepts. */
public final class GlobalParameters {
    public static final Parameter<String> FORMAT = Parameter.text("format");
    public static final Parameter<Boolean> HUMAN = Parameter.flag("human");
    static final Parameter<Boolean> PRETTY = Parameter.flag("pretty");
    static final Parameter<List<String>> FILTER_PATH = Parameter.list("filter_path");

    /** The body, for clients that can not send one. */
    static final Parameter<String> SOURCE = Parameter.text("source");

    static final Parameter<String> SOURCE_TYPE = Parameter.text("source_content_type");

    public static final ParameterSet ALL = ParameterSet.of(
            FORMAT,
            HUMAN,
            PRETTY,
            FILTER_PATH,
            SOURCE,
            Parameter.withoutEffect("error_trace", "Errors have no stack traces."),
            SOURCE_TYPE);

    private GlobalParameters() {}
}
