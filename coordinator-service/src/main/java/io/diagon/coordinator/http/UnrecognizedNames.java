package io.diagon.coordinator.http;

import io.diagon.dsl.json.ClosestName;
import io.diagon.error.SearchException;
import java.util.Collection;
import java.util.List;

/** The error for names that a request must not have, such as URL parameters and metrics. It suggests similar ones. */
public final class UnrecognizedNames {
    /** An event loop compares each of these with all known names. */
    private static final int MAX_SUGGESTIONS = 10;

    private UnrecognizedNames() {}

    /**
     * @param kind what the names are, such as "parameter"
     * @throws SearchException if a name is not known
     */
    public static void reject(String path, String kind, Collection<String> names, Collection<String> known) {
        List<String> unknown =
                names.stream().filter(name -> !known.contains(name)).sorted().toList();
        if (unknown.isEmpty()) {
            return;
        }
        StringBuilder reason = new StringBuilder(
                "request [" + path + "] contains unrecognized " + kind + (unknown.size() > 1 ? "s" : "") + ": ");
        String separator = "";
        for (String name : unknown) {
            reason.append(separator).append('[').append(name).append(']');
            ClosestName.find(name, unknown.size() > MAX_SUGGESTIONS ? List.of() : known)
                    .ifPresent(meant ->
                            reason.append(" -> did you mean [").append(meant).append("]?"));
            separator = ", ";
        }
        throw SearchException.invalid(reason.toString());
    }
}
