package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Functions of texts. Positions begin at 1, and count characters. */
final class TextFunctions {
    private static final int MAX_LENGTH = 1 << 20;

    private TextFunctions() {}

    static void define(Functions table) {
        table.add(
                "ascii",
                1,
                1,
                Type.INTEGER,
                call -> call.text(0).codePoints().findFirst().orElse(0));
        table.add(
                "length, octet_length",
                1,
                1,
                Type.INTEGER,
                call -> call.text(0).getBytes(StandardCharsets.UTF_8).length);
        table.add("char_length, character_length", 1, 1, Type.INTEGER, call -> characters(call.text(0)));
        table.add("strcmp", 2, 2, Type.INTEGER, call -> Integer.signum(Values.compare(call.text(0), call.text(1))));
        table.add("locate, position", 2, 3, Type.INTEGER, call -> {
            String text = call.text(1);
            int found = call.small(2, 1) < 1
                    ? -1
                    : Patterns.indexOf(text, call.text(0), offset(text, call.small(2, 1) - 1));
            return found < 0 ? 0 : text.codePointCount(0, found) + 1;
        });
        table.add("crc32", 1, 1, Type.LONG, call -> {
            CRC32 checksum = new CRC32();
            checksum.update(call.text(0).getBytes(StandardCharsets.UTF_8));
            return checksum.getValue();
        });
        text(table, "lower, lcase", 1, 1, call -> call.text(0).toLowerCase(Locale.ROOT));
        text(table, "upper, ucase", 1, 1, call -> checked(call.text(0)).toUpperCase(Locale.ROOT));
        text(table, "md5", 1, 1, call -> digest("MD5", call.text(0)));
        text(table, "sha1", 1, 1, call -> digest("SHA-1", call.text(0)));
        text(table, "sha2", 2, 2, call -> digest("SHA-" + call.whole(1), call.text(0)));
        text(table, "ltrim", 1, 1, call -> call.text(0).stripLeading());
        text(table, "rtrim", 1, 1, call -> call.text(0).stripTrailing());
        text(
                table,
                "trim",
                1,
                3,
                call -> call.size() < 3 ? call.text(0).strip() : trim(call.text(0), call.text(1), call.text(2)));
        text(
                table,
                "reverse",
                1,
                1,
                call -> new StringBuilder(call.text(0)).reverse().toString());
        text(table, "left", 2, 2, call -> substring(call.text(0), 1, call.small(1, 0)));
        text(
                table,
                "right",
                2,
                2,
                call -> call.text(0).substring(offset(call.text(0), characters(call.text(0)) - call.small(1, 0))));
        text(
                table,
                "substring, substr",
                2,
                3,
                call -> substring(call.text(0), call.small(1, 0), call.small(2, Integer.MAX_VALUE / 2)));
        text(table, "substring_index", 3, 3, call -> {
            List<String> parts = List.of(Patterns.split(call.text(0), call.text(1)));
            int count = Math.clamp(call.whole(2), -parts.size(), parts.size());
            return String.join(
                    call.text(1),
                    count < 0 ? parts.subList(parts.size() + count, parts.size()) : parts.subList(0, count));
        });
        text(table, "concat", 1, Functions.ANY_NUMBER, call -> join("", call.from(0)));
        text(table, "concat_ws", 2, Functions.ANY_NUMBER, call -> join(call.text(0), call.from(1)));
        text(table, "space", 1, 1, call -> repeat(" ", call.small(0, 0)));
        text(table, "repeat", 2, 2, call -> repeat(call.text(0), call.small(1, 0)));
        text(
                table,
                "replace",
                3,
                3,
                call -> call.text(1).isEmpty()
                        ? call.text(0)
                        : replace(
                                Patterns.matcher(Pattern.quote(call.text(1)), call.text(0)),
                                Matcher.quoteReplacement(call.text(2)),
                                0));
        // Both $1 and \1 name a group.
        text(
                table,
                "regexp_replace",
                3,
                4,
                call -> replace(
                        Patterns.matcher(call.text(1), call.text(0)),
                        call.text(2).replaceAll("\\\\(\\d)", "\\$$1"),
                        call.small(3, 0)));
    }

    private static void text(Functions table, String names, int min, int max, Scalar.Body body) {
        table.add(names, min, max, Type.KEYWORD, body);
    }

    private static int characters(String text) {
        return text.codePointCount(0, text.length());
    }

    private static int offset(String text, int characters) {
        return text.offsetByCodePoints(0, Math.clamp(characters, 0, characters(text)));
    }

    /** A negative position counts from the end. */
    private static String substring(String text, int position, int length) {
        int first = position > 0 ? position - 1 : characters(text) + position;
        return first < 0 || length < 0 ? "" : text.substring(offset(text, first), offset(text, first + length));
    }

    private static String trim(String text, String part, String side) {
        int start = 0;
        int end = text.length();
        while (!part.isEmpty() && !side.equals("trailing") && text.startsWith(part, start)) {
            start += part.length();
        }
        while (!part.isEmpty()
                && !side.equals("leading")
                && end - part.length() >= start
                && text.startsWith(part, end - part.length())) {
            end -= part.length();
        }
        return text.substring(start, end);
    }

    static void checkLength(long length) {
        if (length > MAX_LENGTH) {
            throw Values.invalid("a function makes a text of at most [" + MAX_LENGTH + "] characters");
        }
    }

    static String checked(String text) {
        checkLength(text.length());
        return text;
    }

    static String join(String separator, Stream<Object> values) {
        List<String> texts = values.map(Values::toText).toList();
        checkLength(texts.stream()
                .mapToLong(text -> (long) text.length() + separator.length())
                .sum());
        return String.join(separator, texts);
    }

    private static String repeat(String text, int count) {
        checkLength((long) text.length() * count);
        return text.repeat(Math.max(0, count));
    }

    /** @param occurrence the number of the one match to replace; 0: all */
    private static String replace(Matcher matcher, String replacement, int occurrence) {
        long groups = replacement.chars().filter(each -> each == '$').count();
        StringBuilder result = new StringBuilder();
        try {
            for (int number = 1; matcher.find(); number++) {
                if (occurrence != 0 && number != occurrence) {
                    continue;
                }
                checkLength(result.length()
                        + replacement.length()
                        + groups * (matcher.groupCount() == 0 ? matcher.end() - matcher.start() : matcher.regionEnd()));
                matcher.appendReplacement(result, replacement);
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            throw Values.invalid("the replacement is not valid: " + malformed.getMessage());
        }
        return matcher.appendTail(result).toString();
    }

    private static String digest(String algorithm, String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException unknown) {
            throw Values.invalid("there is no such digest [" + algorithm + "]");
        }
    }
}
