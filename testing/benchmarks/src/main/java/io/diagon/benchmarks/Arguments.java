package io.diagon.benchmarks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The options of a benchmark, such as {@code docs=200000 classes=term,or}. */
public final class Arguments {
    private final Map<String, String> values;

    private Arguments(Map<String, String> values) {
        this.values = values;
    }

    /**
     * @param defaults all options with their default values
     * @throws IllegalArgumentException if an option is unknown
     */
    public static Arguments parse(Map<String, String> defaults, String... given) {
        Map<String, String> values = new HashMap<>(defaults);
        for (String argument : given) {
            String[] parts = argument.split("=", 2);
            if (parts.length != 2 || values.replace(parts[0], parts[1]) == null) {
                throw new IllegalArgumentException("unknown argument [" + argument + "]; known are " + values.keySet());
            }
        }
        return new Arguments(values);
    }

    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public int number(String name) {
        return Integer.parseInt(text(name));
    }

    /** The comma-separated parts. An empty option has none. */
    public List<String> list(String name) {
        return text(name).isEmpty() ? List.of() : List.of(text(name).split(","));
    }

    public List<Integer> numbers(String name) {
        return list(name).stream().map(Integer::valueOf).toList();
    }
}
