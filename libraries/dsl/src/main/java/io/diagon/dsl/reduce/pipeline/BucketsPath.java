package io.diagon.dsl.reduce.pipeline;

import io.diagon.error.SearchException;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@code buckets_path}, such as {@code sales['hat']>price.avg}: the names of aggregations, each with a key, a
 * property or neither.
 */
public record BucketsPath(String text, List<Element> elements) {
    /** @param property the key of a bucket in quotes, or the name of a value; empty if there is none */
    public record Element(String name, String property) {}

    /** Throws ILLEGAL_ARGUMENT if an element is malformed. A path without any element is not. */
    public static BucketsPath parse(String text) {
        List<Element> elements = new ArrayList<>();
        List<String> parts = new ArrayList<>();
        for (String part : text.split(">", -1)) {
            if (!part.isBlank()) {
                parts.add(part.strip());
            }
        }
        for (int i = 0; i < parts.size(); i++) {
            elements.add(element(parts.get(i), i == parts.size() - 1, text));
        }
        return new BucketsPath(text, elements);
    }

    private static Element element(String part, boolean last, String path) {
        int bracket = part.lastIndexOf('[');
        if (bracket >= 0) {
            if (bracket == 0 || bracket > part.length() - 3 || !part.endsWith("]")) {
                throw invalid(part, path);
            }
            return new Element(part.substring(0, bracket), part.substring(bracket + 1, part.length() - 1));
        }
        int dot = last ? part.lastIndexOf('.') : -1;
        if (dot == 0 || dot == part.length() - 1) {
            throw invalid(part, path);
        }
        return dot < 0 ? new Element(part, "") : new Element(part.substring(0, dot), part.substring(dot + 1));
    }

    private static SearchException invalid(String part, String path) {
        return SearchException.invalid("Invalid path element [" + part + "] in path [" + path + "]");
    }

    /** Returns the names, keys and properties in their order. */
    List<String> names() {
        List<String> names = new ArrayList<>();
        for (Element element : elements) {
            names.add(element.name());
            if (!element.property().isEmpty()) {
                names.add(element.property());
            }
        }
        return names;
    }
}
