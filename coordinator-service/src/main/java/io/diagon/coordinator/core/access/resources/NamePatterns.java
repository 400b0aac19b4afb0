package io.diagon.coordinator.core.access.resources;

import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The patterns of roles and role mappings: with {@code *} and {@code ?}, or a regular expression between slashes. */
public final class NamePatterns {
    /** Longer names match no regular expression. This bounds the time of a match on a name that a client has chosen. */
    private static final int MAX_NAME_LENGTH = 255;

    private NamePatterns() {}

    /** Compiles the patterns once. An empty collection matches no name. */
    public static Predicate<String> anyOf(Collection<String> patterns) {
        List<Predicate<String>> each =
                patterns.stream().map(NamePatterns::compile).toList();
        return name -> {
            for (Predicate<String> pattern : each) {
                if (pattern.test(name)) {
                    return true;
                }
            }
            return false;
        };
    }

    /**
     * The same for index patterns, which are also tested with the patterns of templates. Only a star covers all that
     * another star may stand for.
     */
    public static Predicate<String> ofIndices(Collection<String> patterns) {
        Predicate<String> all = anyOf(patterns);
        Predicate<String> withOnlyStars = anyOf(patterns.stream()
                .filter(pattern -> !isRegex(pattern) && !pattern.contains("?"))
                .toList());
        return name -> Wildcards.isPattern(name) ? withOnlyStars.test(name) : all.test(name);
    }

    static boolean isRegex(String pattern) {
        return pattern.length() > 1 && pattern.startsWith("/") && pattern.endsWith("/");
    }

    private static Predicate<String> compile(String pattern) {
        if (!isRegex(pattern)) {
            return name -> Wildcards.matches(pattern, name, true);
        }
        try {
            Pattern regex = Pattern.compile(pattern.substring(1, pattern.length() - 1));
            return name -> {
                RequestScope.current().spend(name.length()); // also measures the time, as it may backtrack
                return name.length() <= MAX_NAME_LENGTH && regex.matcher(name).matches();
            };
        } catch (PatternSyntaxException malformed) {
            throw SearchException.invalid("regular expression is not valid [" + pattern + "]");
        }
    }
}
