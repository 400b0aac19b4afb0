package io.diagon.coordinator.api.search;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Parses the body of {@code _msearch}: a header line and a body line for each search. */
final class MultiSearchParser {
    record Search(SearchParameters parameters, ByteString body, boolean isTemplate) {}

    /** The heap of a search that waits for its turn, with its parameters. */
    private static final int SEARCH_BYTES = 1024;

    private MultiSearchParser() {}

    /**
     * @param indices the default if a header has no index
     * @param shared the URL parameters; a header can override them
     */
    static List<Search> parse(
            byte[] lines, String indices, ParameterValues shared, boolean areTemplates, MemoryAccount memory) {
        if (lines.length > 0 && lines[lines.length - 1] != '\n') {
            throw invalid("The msearch request must be terminated by a newline [\\n]");
        }
        List<Search> searches = new ArrayList<>();
        int position = 0;
        while (position < lines.length) {
            int end = end(lines, position);
            memory.add(SEARCH_BYTES + 3L * (end - position), "<msearch_headers>");
            byte[] header = Arrays.copyOfRange(lines, position, end);
            position = end + 1;
            if (position >= lines.length) {
                if (isBlank(header)) {
                    break;
                }
                throw invalid("msearch header without a body");
            }
            int bodyEnd = end(lines, position);
            ByteString body = UnsafeByteOperations.unsafeWrap(lines, position, bodyEnd - position);
            position = bodyEnd + 1;
            searches.add(new Search(parameters(header, indices, shared), body, areTemplates));
        }
        return searches;
    }

    private static int end(byte[] lines, int from) {
        int end = from;
        while (end < lines.length && lines[end] != '\n') {
            end++;
        }
        return end;
    }

    private static SearchParameters parameters(byte[] header, String indices, ParameterValues shared) {
        Map<String, String> values = new HashMap<>();
        String expression = indices;
        Json parsed = isBlank(header) ? Json.EMPTY_OBJECT : Json.parse(UnsafeByteOperations.unsafeWrap(header));
        for (Map.Entry<String, Json> member : parsed.members().entrySet()) {
            String key = member.getKey();
            Json value = member.getValue();
            if (value.isNull()) {
                continue;
            }
            switch (key) {
                case "index", "indices" -> expression = joined(value);
                case "search_type", "searchType" -> values.put("search_type", joined(value));
                case "request_cache", "requestCache" -> values.put("request_cache", joined(value));
                case "preference",
                        "routing",
                        "expand_wildcards",
                        "ignore_unavailable",
                        "allow_no_indices",
                        "ignore_throttled",
                        "allow_partial_search_results",
                        "cancel_after_time_interval",
                        "ccs_minimize_roundtrips" -> values.put(key, joined(value));
                default -> throw value.invalid("key [" + key + "] is not supported in the metadata section");
            }
        }
        return new SearchParameters(expression, shared.with(values));
    }

    private static boolean isBlank(byte[] line) {
        return new String(line, StandardCharsets.UTF_8).isBlank();
    }

    private static String joined(Json value) {
        return String.join(",", value.asTexts());
    }
}
