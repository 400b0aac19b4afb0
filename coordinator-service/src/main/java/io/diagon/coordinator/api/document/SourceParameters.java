package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.SourceFilters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.common.SourceFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Which part of {@code _source} and which stored fields a response has.
 *
 * @param filter null: the source is not returned
 */
record SourceParameters(@Nullable SourceFilter filter, List<String> storedFields) {
    private static final List<String> SOURCE =
            List.of("_source", "_source_includes", "_source_excludes", "_source_include", "_source_exclude");
    static final String NAMES = String.join(",", SOURCE);

    static SourceParameters read(RestRequest request) {
        List<String> stored = request.list("stored_fields");
        String source = request.parameter("_source", Boolean.toString(withSource(stored)));
        if (source.equals("false")) {
            return new SourceParameters(null, stored);
        }
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        if (!source.equals("true") && !source.isEmpty()) {
            filter.addAllIncludes(List.of(source.split(",", -1)));
        }
        filter.addAllIncludes(request.list("_source_includes")).addAllIncludes(request.list("_source_include"));
        filter.addAllExcludes(request.list("_source_excludes")).addAllExcludes(request.list("_source_exclude"));
        return new SourceParameters(filter.build(), stored);
    }

    /** What an update returns: nothing, unless the request asks for it. */
    static @Nullable SourceFilter ofUpdate(RestRequest request) {
        return SOURCE.stream().anyMatch(request::has) ? read(request).filter() : null;
    }

    /** Parses {@code stored_fields} in the body of {@code _mget}. */
    static SourceParameters stored(Json names) {
        List<String> stored = names.asTexts();
        return new SourceParameters(withSource(stored) ? SourceFilter.getDefaultInstance() : null, stored);
    }

    /** Parses {@code _source} in the body of {@code _mget}. */
    static SourceParameters read(Json source) {
        return new SourceParameters(SourceFilters.parse(source), List.of());
    }

    private static boolean withSource(List<String> stored) {
        return stored.isEmpty() || stored.contains("_source");
    }

    boolean isRequested() {
        return filter != null;
    }

    /** Whether the data node has to send the source. Stored fields are read from it, because a new document has no other copy of them. */
    boolean needsSource() {
        return isRequested() || !storedFields.isEmpty();
    }

    void write(ByteString source, JsonGenerator json) {
        write(source, filter == null ? SourceFilter.getDefaultInstance() : filter, json);
    }

    static void write(ByteString source, SourceFilter filter, JsonGenerator json) {
        boolean isWhole = filter.getIncludesCount() == 0 && filter.getExcludesCount() == 0;
        RawJson.write(json, isWhole ? source : new SourceFiltering(filter).apply(source));
    }
}
