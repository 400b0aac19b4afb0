package io.diagon.settings;

import io.diagon.error.SearchException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Reads a table of the settings of OpenSearch that Diagon does not act on. A heading stands before each group. With
 * {@code [no effect]}, any valid value is accepted, because it changes no result. With {@code [only default]}, another
 * value would, so it is refused with the heading.
 */
final class OtherSettings {
    private static final String ONLY_DEFAULT = "[only default] ";

    private OtherSettings() {}

    static List<Setting<?>> read(String resource) {
        List<Setting<?>> settings = new ArrayList<>();
        String heading = "";
        for (String line : lines(resource)) {
            if (line.startsWith("[")) {
                heading = line;
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                String[] cells = line.split("\t", -1);
                settings.add(setting(
                        cells[0],
                        type(cells[1]),
                        cells[2].equals("dynamic"),
                        cells.length > 3 ? cells[3] : "",
                        heading));
            }
        }
        return settings;
    }

    private static List<String> lines(String resource) {
        try (InputStream table = Objects.requireNonNull(OtherSettings.class.getResourceAsStream(resource))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ValueType<?> type(String name) {
        return switch (name) {
            case "boolean" -> ValueType.bool();
            case "integer" -> ValueType.whole(-1);
            case "number" -> ValueType.number(-1, Double.POSITIVE_INFINITY);
            case "time" -> ValueType.duration("-1");
            case "size" -> ValueType.size("-1");
            default -> ValueType.text();
        };
    }

    private static <T> Setting<T> setting(
            String name, ValueType<T> type, boolean isDynamic, String defaultText, String heading) {
        T defaultValue = type.parse(defaultText, name);
        ValueType<T> onlyDefault = (text, setting) -> {
            if (!type.parse(text, setting).equals(defaultValue) && !text.equalsIgnoreCase(defaultText)) {
                throw SearchException.invalid(heading.substring(ONLY_DEFAULT.length()) + " The setting [" + name
                        + "] only takes its default [" + defaultText + "], not [" + text + "]");
            }
            return defaultValue;
        };
        return new Setting<>(
                name, defaultText, isDynamic, heading.startsWith(ONLY_DEFAULT) ? onlyDefault : type, defaultValue);
    }
}
