package io.diagon.dsl.template;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a mustache template into its parts. */
final class TemplateParser {
    private static final int MAX_DEPTH = 100;
    private static final Pattern DELIMITER = Pattern.compile("join\\s+delimiter='(.*)'");

    private final String source;
    private int position;

    TemplateParser(String source) {
        this.source = source;
    }

    TemplatePart parse() {
        return parts("", 0);
    }

    /** Reads up to the end of the section, or of the template. */
    private TemplatePart parts(String section, int depth) {
        if (depth > MAX_DEPTH) {
            throw Template.invalid("a template may have at most [" + MAX_DEPTH + "] sections within each other");
        }
        List<TemplatePart> parts = new ArrayList<>();
        while (true) {
            int open = source.indexOf("{{", position);
            if (open != position) {
                parts.add(new TemplatePart.Text(source.substring(position, open < 0 ? source.length() : open)));
            }
            if (open < 0) {
                if (!section.isEmpty()) {
                    throw Template.invalid("Failed to close '" + section + "' tag");
                }
                position = source.length();
                return new TemplatePart.Sequence(parts);
            }
            String tag = tag(open);
            String name = tag.isEmpty() ? "" : tag.substring(1).strip();
            switch (tag.isEmpty() ? ' ' : tag.charAt(0)) {
                case '{', '&' -> parts.add(new TemplatePart.Variable(path(name), false));
                case '!' -> {}
                case '#' -> parts.add(section(name, depth));
                case '^' -> parts.add(new TemplatePart.Section(path(name), true, parts(name, depth + 1)));
                case '/' -> {
                    if (!name.equals(section)) {
                        throw Template.invalid("Mismatched start/end tags: " + section + " != " + name);
                    }
                    return new TemplatePart.Sequence(parts);
                }
                case '>', '<', '=' ->
                    throw Template.invalid(
                            "partial templates and other delimiters are not supported in templates [{{" + tag + "}}]");
                default -> parts.add(new TemplatePart.Variable(path(tag.strip()), true));
            }
        }
    }

    /**
     * Returns the text of the tag without its braces, except for the third brace at the start. Moves behind the tag.
     */
    private String tag(int open) {
        boolean isTriple = source.startsWith("{{{", open);
        int close = source.indexOf(isTriple ? "}}}" : "}}", open + 2);
        if (close < 0) {
            throw Template.invalid("Improperly closed variable @[query-template:1]");
        }
        position = close + (isTriple ? 3 : 2);
        return source.substring(open + 2, close);
    }

    private TemplatePart section(String name, int depth) {
        TemplatePart body = parts(name, depth + 1);
        Matcher delimited = DELIMITER.matcher(name);
        if (name.equals("toJson")) {
            return new TemplatePart.ToJson(path(text(body, name)));
        }
        if (name.equals("join") || delimited.matches()) {
            return new TemplatePart.Join(path(text(body, name)), name.equals("join") ? "," : delimited.group(1));
        }
        return name.equals("url") ? new TemplatePart.Url(body) : new TemplatePart.Section(path(name), false, body);
    }

    /** The name inside of a function. */
    private static String text(TemplatePart body, String function) {
        if (body instanceof TemplatePart.Sequence(List<TemplatePart> parts)
                && parts.size() == 1
                && parts.getFirst() instanceof TemplatePart.Text(String text)) {
            return text.strip();
        }
        throw Template.invalid("Mustache function [" + function + "] must contain one and only one identifier");
    }

    private static List<String> path(String name) {
        return name.equals(".") ? List.of() : List.of(name.split("\\."));
    }
}
