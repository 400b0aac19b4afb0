package io.diagon.index;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.text.LowerCase;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Checks the names of indices and aliases. */
public final class IndexNames {
    /** The index with the results of the background tasks of all users. */
    public static final String TASKS = ".tasks";

    /** The system indices, which only the coordinators and the administrators of all indices reach. */
    public static final String JOBS = ".diagon-jobs";

    public static final String ALERTS = ".diagon-alerts";
    public static final String MONITORS = ".diagon-monitors";
    public static final String SEARCHES = ".diagon-searches";
    public static final String FINDINGS = ".diagon-findings";
    public static final String COMMENTS = ".diagon-comments";

    private static final Set<String> SYSTEM = Set.of(JOBS, ALERTS, MONITORS, SEARCHES, FINDINGS, COMMENTS);
    private static final int MAX_BYTES = 255;
    private static final String FORBIDDEN = "\\/*?\"<>| ,";

    private IndexNames() {}

    /** Whether the coordinators keep an index with this name for jobs. */
    public static boolean isSystem(String name) {
        return SYSTEM.contains(name);
    }

    /** An index name must be a valid alias name in lowercase. Fails with {@code INVALID_INDEX_NAME}. */
    public static void check(String name) {
        checkAlias(name);
        if (!LowerCase.of(name).equals(name)) {
            throw invalid(name, "must be lowercase");
        }
    }

    /** Checks the name of an alias. The rules are those for an index, but uppercase letters are allowed. */
    public static void checkAlias(String name) {
        RequestScope.current().spend((long) Character.BYTES * name.length());
        if (name.isEmpty()) {
            throw invalid(name, "must not be empty");
        }
        for (int i = 0; i < name.length(); i++) {
            if (FORBIDDEN.indexOf(name.charAt(i)) >= 0) {
                throw invalid(name, "must not contain the following characters [ , \", *, \\, <, |, ,, >, /, ?]");
            }
            if (Character.isISOControl(name.charAt(i))) {
                throw invalid(name, "must not contain control characters");
            }
        }
        if (name.indexOf('#') >= 0) {
            throw invalid(name, "must not contain '#'");
        }
        if (name.indexOf(':') >= 0) {
            throw invalid(name, "must not contain ':'");
        }
        if (name.startsWith("_") || name.startsWith("-") || name.startsWith("+")) {
            throw invalid(name, "must not start with '_', '-', or '+'");
        }
        if (name.equals(".") || name.equals("..")) {
            throw invalid(name, "must not be '.' or '..'");
        }
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw invalid(name, "index name is too long, (" + bytes + " > " + MAX_BYTES + ")");
        }
    }

    /** An INVALID_INDEX_NAME error. */
    public static SearchException invalid(String name, String why) {
        return new SearchException(ErrorCode.INVALID_INDEX_NAME, "Invalid index name [" + name + "], " + why);
    }
}
