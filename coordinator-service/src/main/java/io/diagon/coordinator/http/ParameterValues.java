package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.protocol.remote.RemoteRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The URL parameters and path variables of a request. Only its {@link Parameter declaration} gives the value of a URL
 * parameter.
 */
public final class ParameterValues {
    private final Map<String, String> texts;

    ParameterValues(Map<String, String> texts) {
        this.texts = texts;
    }

    /** The values of a request that travels between clusters. Its indices are the variable {@code index}. */
    public static ParameterValues of(RemoteRequest request) {
        return new ParameterValues(request.getParametersMap()).with(Map.of("index", request.getIndices()));
    }

    /** The reverse of {@link #of}. */
    public RemoteRequest toRemote(String indices, ByteString json) {
        return RemoteRequest.newBuilder()
                .putAllParameters(texts)
                .removeParameters("index")
                .setIndices(indices)
                .setJson(json)
                .build();
    }

    /** Returns {@code otherwise} only if the parameter is absent. A malformed value throws. */
    public <T> T get(Parameter<T> parameter, T otherwise) {
        String text = texts.get(parameter.name());
        return text == null ? otherwise : parameter.parse(text);
    }

    /** Empty if the URL lacks the parameter. A malformed value throws. */
    public <T> Optional<T> find(Parameter<T> parameter) {
        String text = texts.get(parameter.name());
        return text == null ? Optional.empty() : Optional.of(parameter.parse(text));
    }

    /** Whether the URL has the parameter. Does not parse its value. */
    public boolean has(Parameter<?> parameter) {
        return texts.containsKey(parameter.name());
    }

    /** The elements of a parameter; empty if it is missing. */
    public List<String> list(Parameter<List<String>> parameter) {
        return get(parameter, List.of());
    }

    /** The values for a part of a request that has parameters of its own, such as a search in {@code _msearch}. */
    public ParameterValues with(Map<String, String> own) {
        Map<String, String> all = new HashMap<>(texts);
        all.putAll(own);
        return new ParameterValues(all);
    }

    /** The values for a part of a request in which the parameter would mean something else. */
    public ParameterValues without(Parameter<?> parameter) {
        Map<String, String> rest = new HashMap<>(texts);
        rest.remove(parameter.name());
        return new ParameterValues(rest);
    }

    @Nullable
    String variable(String name) {
        return texts.get(name);
    }
}
