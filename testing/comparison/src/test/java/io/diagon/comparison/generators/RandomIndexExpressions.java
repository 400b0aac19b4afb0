package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Draws index expressions over the names of {@code NamedIndices}, with their options. */
public final class RandomIndexExpressions extends RandomParts {
    private static final List<String> INDICES = List.of("logs-1", "logs-2", "other", "missing");
    private static final List<String> UNLISTED_INDICES = List.of("logs-shut", "logs-hid", ".dot");
    private static final List<String> GROUPS =
            List.of("of-north", "of-south", "of-east", "both", "seen", "unseen", "with-shut", "logs-stream");
    private static final List<String> PATTERNS = List.of(
            "*", "logs-*", "logs-s*", "logs-h*", "*-2", "o*", "of-*", "of-s*", "*th", "*seen", "w*", ".d*", "none*");

    /** @param maySelectLess whether OpenSearch may select something that the expression excludes */
    public record Expression(String text, Map<String, Object> options, boolean maySelectLess) {}

    public RandomIndexExpressions(RandomSource random) {
        super(random);
    }

    public Expression next() {
        List<String> parts = new ArrayList<>();
        boolean hasPattern = false;
        boolean hasExclusion = false;
        boolean outlastsExclusion = false;
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            String part = random.nextInt(40) == 0
                    ? "_all"
                    : one(one(List.of(PATTERNS, PATTERNS, PATTERNS, INDICES, UNLISTED_INDICES, GROUPS)));
            boolean excludes = random.nextInt(hasPattern ? 2 : 30) == 0;
            outlastsExclusion |= GROUPS.contains(part)
                    || (excludes && PATTERNS.contains(part))
                    || (!excludes && (hasExclusion || UNLISTED_INDICES.contains(part) || part.startsWith(".")));
            hasExclusion |= excludes;
            hasPattern |= PATTERNS.contains(part);
            parts.add(excludes ? "-" + part : part);
        }
        Map<String, Object> options = some(
                4,
                Map.of(),
                p("ignore_unavailable", random::nextBoolean),
                p("allow_no_indices", random::nextBoolean),
                p(
                        "expand_wildcards",
                        () -> one(List.of("open", "closed", "open,closed", "open,hidden", "all", "none"))));
        outlastsExclusion |= options.containsValue("none");
        // OpenSearch expands the patterns to open indices when it looks for filters.
        boolean excludesOpen = options.containsValue("none") || options.containsValue("closed");
        boolean losesFilter = excludesOpen && hasPattern && parts.stream().anyMatch(GROUPS::contains);
        return new Expression(
                String.join(",", parts),
                options,
                (hasExclusion && outlastsExclusion) || losesFilter || (parts.size() > 1 && parts.contains("*")));
    }
}
