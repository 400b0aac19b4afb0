package io.diagon.engine.memory;

import com.google.protobuf.ByteString;
import io.diagon.index.Wildcards;
import io.diagon.protocol.common.SourceFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Applies the includes and excludes of a request to sources. */
record FilteredSource(SourceFilter filter) {
    ByteString of(ByteString source) {
        if (source.isEmpty()) {
            return source;
        }
        Map<?, ?> document = JsonMapper.shared().readValue(source.newInput(), Map.class);
        retain(document, "");
        return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(document));
    }

    /** Removes what is not wanted from the value, and returns whether the value itself stays. */
    private boolean retain(@Nullable Object value, String path) {
        if (!path.isEmpty() && matches(filter.getExcludesList(), path)) {
            return false;
        }
        boolean isIncluded = filter.getIncludesCount() == 0 || matches(filter.getIncludesList(), path);
        if (value instanceof Map<?, ?> members) {
            String prefix = path.isEmpty() ? "" : path + ".";
            members.entrySet().removeIf(member -> !retain(member.getValue(), prefix + member.getKey()));
        } else if (value instanceof List<?> items) {
            items.removeIf(item -> isEmpty(item) ? !isIncluded : (!retain(item, path) || isEmpty(item)));
        } else {
            return isIncluded;
        }
        return isIncluded || !isEmpty(value);
    }

    private static boolean isEmpty(@Nullable Object value) {
        return Map.of().equals(value) || List.of().equals(value);
    }

    private static boolean matches(List<String> patterns, String path) {
        return patterns.stream()
                .anyMatch(each -> Wildcards.matches(each, path) || Wildcards.matches(each + ".*", path));
    }
}
