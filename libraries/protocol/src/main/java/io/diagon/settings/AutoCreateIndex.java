package io.diagon.settings;

import io.diagon.error.SearchException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a write may create a missing index: {@code true}, {@code false}, or a list of patterns. The first
 * matching pattern decides.
 *
 * @param text the value of the setting
 * @param otherwise the decision if no pattern matches
 */
public record AutoCreateIndex(String text, boolean otherwise, List<Rule> rules) {
    /** @param pattern a pattern of index names with {@code *} */
    public record Rule(String pattern, boolean allows) {}

    static AutoCreateIndex parse(String text, String setting) {
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false") || text.isEmpty()) {
            return new AutoCreateIndex(text, !text.equalsIgnoreCase("false"), List.of());
        }
        List<Rule> rules = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            String rule = part.strip();
            boolean signed = rule.startsWith("+") || rule.startsWith("-");
            String pattern = signed ? rule.substring(1) : rule;
            if (pattern.isEmpty()) {
                throw SearchException.invalid("Can't parse [" + text + "] for setting [" + setting + "] must "
                        + (signed
                                ? "contain an index name after [" + rule + "]"
                                : "be either [true, false, or a comma separated list of index patterns]"));
            }
            rules.add(new Rule(pattern, !rule.startsWith("-")));
        }
        return new AutoCreateIndex(text, false, List.copyOf(rules));
    }
}
