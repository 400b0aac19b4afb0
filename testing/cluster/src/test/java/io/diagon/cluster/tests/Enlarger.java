package io.diagon.cluster.tests;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Makes a request large: gives one part of it many items, long names, long values or many levels. */
final class Enlarger {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final List<String> FILLINGS =
            List.of("a", "a ", "9", "*", "a,", "a.", "é", "a|", "a?", "{{a}}", "a OR ", "+1", "😀");
    private static final List<String> BRACKETS = List.of("[]", "()", "{}");

    private static final Pattern REPEATABLE = Pattern.compile("«(.*?)»");

    private final Random random;
    /** About how many bytes a change adds. */
    private final int bytes;

    Enlarger(Random random, int bytes) {
        this.random = random;
        this.bytes = bytes;
    }

    /** Returns any other text as it is. */
    String json(String text) {
        if (!text.startsWith("{")) {
            return text;
        }
        List<Place> places = new ArrayList<>();
        JsonNode root = JSON.readTree(text);
        collect(root, places);
        if (places.isEmpty()) {
            return "{" + members("a", "0") + "}";
        }
        Place place = places.get(random.nextInt(places.size()));
        JsonNode value = place.parent().get(place.name());
        String name = '"' + place.name() + "\":";
        String mark = "@@";
        String siblings = place.parent().toString();
        place.parent().put(place.name(), mark);
        String enlarged =
                switch (random.nextInt(7)) {
                    case 0, 1 ->
                        name
                                + (value.isArray() && !value.isEmpty()
                                        ? array(value.get(0).toString())
                                        : array(value.toString()));
                    case 2 -> members(place.name(), value.toString());
                    case 3 -> '"' + place.name() + text(place.name()) + "\":" + value;
                    case 4 -> name + nested(place.parent().toString(), value.toString(), siblings.length());
                    default ->
                        name
                                + (value.isNumber()
                                        ? number()
                                        : value.isValueNode()
                                                ? '"' + text(value.asString("")) + '"'
                                                : nested("[\"" + mark + "\"]", value.toString(), 2));
                };
        return root.toString().replace(name + '"' + mark + '"', enlarged);
    }

    /** Repeats the lines of a bulk or a multi search, or enlarges one. */
    String lines(String text) {
        if (random.nextBoolean()) {
            return text.repeat(times(text.length()));
        }
        List<String> lines = new ArrayList<>(text.lines().toList());
        int at = random.nextInt(lines.size());
        lines.set(at, json(lines.get(at)));
        return String.join("\n", lines) + "\n";
    }

    /**
     * Repeats each «part» of a query of SQL or PPL equally often, with its number in place of #. Few repetitions pass
     * the limits of the parser.
     */
    String query(String body) {
        int count = Math.min(times(20), random.nextInt(1, 2 << random.nextInt(random.nextBoolean() ? 7 : 17)));
        return REPEATABLE
                .matcher(body)
                .replaceAll(part -> Matcher.quoteReplacement(IntStream.range(0, count)
                        .mapToObj(i -> part.group(1).replace("#", Integer.toString(i)))
                        .collect(Collectors.joining())));
    }

    private record Place(ObjectNode parent, String name) {}

    private static void collect(JsonNode node, List<Place> places) {
        if (node instanceof ObjectNode object) {
            object.propertyNames().forEach(name -> places.add(new Place(object, name)));
        }
        node.forEach(child -> collect(child, places));
    }

    private int times(int length) {
        return Math.max(2, bytes / (length + 1));
    }

    private String array(String element) {
        boolean differ = element.startsWith("\"") && random.nextBoolean();
        return IntStream.range(0, times(element.length()))
                .mapToObj(i -> differ ? "\"" + i + element.substring(1) : element)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private String members(String name, String value) {
        return IntStream.range(0, times(name.length() + value.length() + 8))
                .mapToObj(i -> '"' + name + (i == 0 ? "" : i) + "\":" + value)
                .collect(Collectors.joining(","));
    }

    /** @param around has the mark in the place of the next level */
    private String nested(String around, String innermost, int length) {
        int levels = Math.min(times(length), 1 << random.nextInt(3, 16));
        int at = around.indexOf("\"@@\"");
        return around.substring(0, at).repeat(levels)
                + innermost
                + around.substring(at + 4).repeat(levels);
    }

    private String number() {
        return List.of("9999", "65535", "1000000", "2147483647", "9223372036854775807", "1e308", "1e-300", "0", "-1")
                .get(random.nextInt(9));
    }

    /** A long text without the characters that JSON escapes. */
    String text(String original) {
        String plain = original.replaceAll("[\"\\\\\\n]", "");
        String brackets = BRACKETS.get(random.nextInt(BRACKETS.size()));
        String filling = FILLINGS.get(random.nextInt(FILLINGS.size()));
        return switch (random.nextInt(4)) {
            case 0 ->
                brackets.substring(0, 1).repeat(times(1))
                        + plain
                        + brackets.substring(1).repeat(times(1));
            case 1 -> (plain + ' ').repeat(times(plain.length()));
            case 2 ->
                IntStream.range(0, times(6))
                        .mapToObj(i -> "w" + i)
                        .collect(Collectors.joining(random.nextBoolean() ? " " : ","));
            default -> plain + filling.repeat(times(filling.length()));
        };
    }
}
