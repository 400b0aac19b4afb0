package io.diagon.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.protocol.shard.IndexSortField;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the index sort from the {@code index.sort.*} settings. */
public final class IndexSortSettings {
    private static final String FIELD = IndexSettings.SORT_FIELD.name();
    private static final String ORDER = IndexSettings.SORT_ORDER.name();
    private static final String MISSING = IndexSettings.SORT_MISSING.name();
    private static final String MODE = IndexSettings.SORT_MODE.name();

    private IndexSortSettings() {}

    /**
     * @param settings the flat index settings
     * @return one entry for each sort field; empty if the index has no sort
     * @throws SearchException if a value is not allowed, or a setting has another number of values than
     *     {@code index.sort.field}
     */
    public static List<IndexSortField> parse(Map<String, String> settings) {
        List<String> fields = values(settings, FIELD);
        List<String> orders = values(settings, ORDER, fields);
        List<String> missing = values(settings, MISSING, fields);
        List<String> modes = values(settings, MODE, fields);
        List<IndexSortField> sort = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            boolean descending = isSecond(orders, i, "sort order", "asc", "desc", false);
            sort.add(IndexSortField.newBuilder()
                    .setField(fields.get(i))
                    .setDescending(descending)
                    .setMissingFirst(isSecond(missing, i, "missing value", "_last", "_first", false))
                    .setGreatest(isSecond(modes, i, "sort mode", "min", "max", descending))
                    .build());
        }
        return sort;
    }

    private static List<String> values(Map<String, String> settings, String name, List<String> fields) {
        List<String> values = values(settings, name);
        if (!values.isEmpty() && values.size() != fields.size()) {
            throw invalid(FIELD + ":" + fields + " " + name + ":" + values + ", size mismatch");
        }
        return values;
    }

    private static List<String> values(Map<String, String> settings, String name) {
        String value = settings.get(name);
        return value == null || value.isBlank()
                ? List.of()
                : List.of(value.strip().split("(?:(?<!\\s)\\s++)?,\\s*")); // reads a run of spaces only once
    }

    private static boolean isSecond(
            List<String> values, int i, String description, String first, String second, boolean otherwise) {
        if (values.isEmpty()) {
            return otherwise;
        }
        String value = values.get(i);
        if (!value.equals(first) && !value.equals(second)) {
            throw invalid(
                    "Illegal " + description + ":[" + value + "], must be one of [" + first + ", " + second + "]");
        }
        return value.equals(second);
    }
}
