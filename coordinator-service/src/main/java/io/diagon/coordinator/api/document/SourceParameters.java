package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.SourceFilters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.write.GetRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Which part of {@code _source} and which stored fields a response has.
 *
 * @param filter null: the source is not returned
 */
record SourceParameters(@Nullable SourceFilter filter, List<String> storedFields) {
    static final Parameter<List<String>> STORED_FIELDS = Parameter.list("stored_fields");
    private static final Parameter<String> SOURCE = Parameter.text("_source");
    private static final Parameter<List<String>> SOURCE_INCLUDES = Parameter.list("_source_includes");
    private static final Parameter<List<String>> SOURCE_INCLUDE = Parameter.list("_source_include");
    private static final Parameter<List<String>> SOURCE_EXCLUDES = Parameter.list("_source_excludes");
    private static final Parameter<List<String>> SOURCE_EXCLUDE = Parameter.list("_source_exclude");

    static final ParameterSet FILTER =
            ParameterSet.of(SOURCE, SOURCE_INCLUDES, SOURCE_EXCLUDES, SOURCE_INCLUDE, SOURCE_EXCLUDE);

    static SourceParameters read(RestRequest request) {
        return read(request, request.list(STORED_FIELDS));
    }

    /** Each member of a document of {@code _mget} replaces its parameter in the URL. */
    static SourceParameters read(RestRequest request, @Nullable Json source, @Nullable Json storedFields) {
        List<String> stored = storedFields == null ? request.list(STORED_FIELDS) : storedFields.asTexts();
        return source == null ? read(request, stored) : new SourceParameters(SourceFilters.parse(source), stored);
    }

    private static SourceParameters read(RestRequest request, List<String> stored) {
        String source = request.get(SOURCE, Boolean.toString(stored.isEmpty() || stored.contains("_source")));
        if (source.equals("false")) {
            return new SourceParameters(null, stored);
        }
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        if (!source.equals("true") && !source.isEmpty()) {
            filter.addAllIncludes(List.of(source.split(",", -1)));
        }
        filter.addAllIncludes(request.list(SOURCE_INCLUDES)).addAllIncludes(request.list(SOURCE_INCLUDE));
        filter.addAllExcludes(request.list(SOURCE_EXCLUDES)).addAllExcludes(request.list(SOURCE_EXCLUDE));
        return new SourceParameters(filter.build(), stored);
    }

    /** What an update returns: nothing, unless the request asks for it. */
    static @Nullable SourceFilter ofUpdate(RestRequest request) {
        return FILTER.parameters().stream().anyMatch(request::has)
                ? read(request).filter()
                : null;
    }

    boolean isRequested() {
        return filter != null;
    }

    /** Asks the data node for the source and the stored fields. It reads the latter from the source. */
    GetRequest.Document.Builder addTo(GetRequest.Document.Builder document) {
        return document.setSource(isRequested() || !storedFields.isEmpty()).addAllStoredFields(storedFields);
    }

    void write(ByteString source, JsonGenerator json) {
        write(source, filter == null ? SourceFilter.getDefaultInstance() : filter, json);
    }

    static void write(ByteString source, SourceFilter filter, JsonGenerator json) {
        boolean isWhole = filter.getIncludesCount() == 0 && filter.getExcludesCount() == 0;
        RawJson.write(json, isWhole ? source : new SourceFiltering(filter).apply(source));
    }
}
