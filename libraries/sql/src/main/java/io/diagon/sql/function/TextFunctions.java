package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Functions of texts. Positions begin at 1, and count characters. */
final class TextFunctions {

    private TextFunctions() {}

    static void define(Functions.Chapter table) {
        table.function("ascii(text)", Type.INTEGER)
                .example("ascii('Abc')", "65")
                .body(call -> call.text(0).codePoints().findFirst().orElse(0));
        table.function("length, octet_length(text)", Type.INTEGER)
                .example("length('Köln')", "5")
                .body(call -> call.text(0).getBytes(StandardCharsets.UTF_8).length);
        table.function("char_length, character_length(text)", Type.INTEGER)
                .example("char_length('Köln')", "4")
                .body(call -> characters(call.text(0)));
        table.function("strcmp(a, b)", Type.INTEGER)
                .example("strcmp('a', 'c')", "-1")
                .body(call -> Integer.signum(Values.compare(call.text(0), call.text(1))));
        table.function("locate, position(part, text, start?)", Type.INTEGER)
                .example("locate('a', 'banana', 3)", "4")
                .body(call -> {
                    String text = call.text(1);
                    int found = call.small(2, 1) < 1
                            ? -1
                            : Patterns.indexOf(text, call.text(0), offset(text, call.small(2, 1) - 1));
                    return found < 0 ? 0 : text.codePointCount(0, found) + 1;
                });
        table.function("crc32(text)", Type.LONG)
                .example("crc32('abc')", "891568578")
                .body(call -> {
                    CRC32 checksum = new CRC32();
                    checksum.update(call.text(0).getBytes(StandardCharsets.UTF_8));
                    return checksum.getValue();
                });
        table.function("lower, lcase(text)", Type.KEYWORD)
                .example("lower('Oslo')", "oslo")
                .body(call -> call.text(0).toLowerCase(Locale.ROOT));
        table.function("upper, ucase(text)", Type.KEYWORD)
                .example("upper('Oslo')", "OSLO")
                .body(call -> call.text(0).toUpperCase(Locale.ROOT));
        table.function("md5(text)", Type.KEYWORD)
                .example("left(md5('abc'), 8)", "90015098")
                .body(call -> digest("MD5", call.text(0)));
        table.function("sha1(text)", Type.KEYWORD)
                .example("left(sha1('abc'), 8)", "a9993e36")
                .body(call -> digest("SHA-1", call.text(0)));
        table.function("sha2(text, bits)", Type.KEYWORD)
                .example("left(sha2('abc', 256), 8)", "ba7816bf")
                .body(call -> digest("SHA-" + call.whole(1), call.text(0)));
        table.function("ltrim(text)", Type.KEYWORD)
                .example("ltrim(' a')", "a")
                .body(call -> call.text(0).stripLeading());
        table.function("rtrim(text)", Type.KEYWORD)
                .example("rtrim('a ')", "a")
                .body(call -> call.text(0).stripTrailing());
        table.function("trim(text, part?, side?)", Type.KEYWORD)
                .example("trim(LEADING '0' FROM '070')", "70")
                .body(call -> call.size() < 3 ? call.text(0).strip() : trim(call.text(0), call.text(1), call.text(2)));
        table.function("reverse(text)", Type.KEYWORD)
                .example("reverse('abc')", "cba")
                .body(call -> new StringBuilder(call.text(0)).reverse().toString());
        table.function("left(text, length)", Type.KEYWORD)
                .example("left('search', 3)", "sea")
                .body(call -> substring(call.text(0), 1, call.small(1, 0)));
        table.function("right(text, length)", Type.KEYWORD)
                .example("right('search', 4)", "arch")
                .body(call ->
                        call.text(0).substring(offset(call.text(0), characters(call.text(0)) - call.small(1, 0))));
        table.function("substring, substr(text, start, length?)", Type.KEYWORD)
                .example("substring('search', 2, 3)", "ear")
                .body(call -> substring(call.text(0), call.small(1, 0), call.small(2, Integer.MAX_VALUE / 2)));
        table.function("substring_index(text, separator, count)", Type.KEYWORD)
                .example("substring_index('a.b.c', '.', -2)", "b.c")
                .body(call -> {
                    List<String> parts = List.of(Patterns.split(call.text(0), call.text(1)));
                    int count = Math.clamp(call.whole(2), -parts.size(), parts.size());
                    return String.join(
                            call.text(1),
                            count < 0 ? parts.subList(parts.size() + count, parts.size()) : parts.subList(0, count));
                });
        table.function("concat(text, ...)", Type.KEYWORD)
                .example("concat('a', 'b')", "ab")
                .body(call -> join("", call.from(0)));
        table.function("concat_ws(separator, text, ...)", Type.KEYWORD)
                .example("concat_ws('-', 'a', 'b')", "a-b")
                .body(call -> join(call.text(0), call.from(1)));
        table.function("space(count)", Type.KEYWORD)
                .example("length(space(3))", "3")
                .body(call -> repeat(" ", call.small(0, 0)));
        table.function("repeat(text, count)", Type.KEYWORD)
                .example("repeat('ab', 2)", "abab")
                .body(call -> repeat(call.text(0), call.small(1, 0)));
        table.function("replace(text, part, replacement)", Type.KEYWORD)
                .example("replace('a.b', '.', '-')", "a-b")
                .body(call -> call.text(1).isEmpty()
                        ? call.text(0)
                        : replace(
                                Patterns.matcher(Pattern.quote(call.text(1)), call.text(0)),
                                Matcher.quoteReplacement(call.text(2)),
                                0));
        // Both $1 and \1 name a group.
        table.function("regexp_replace(text, regex, replacement, occurrence?)", Type.KEYWORD)
                .example("regexp_replace('a1b22', '[0-9]+', '#', 2)", "a1b#")
                .body(call -> replace(
                        Patterns.matcher(call.text(1), call.text(0)),
                        call.text(2).replaceAll("\\\\(\\d)", "\\$$1"),
                        call.small(3, 0)));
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

    static String join(String separator, Stream<Object> values) {
        return values.map(Values::toText).collect(Collectors.joining(separator));
    }

    private static String repeat(String text, int count) {
        return text.repeat(Math.max(0, count));
    }

    /** @param occurrence the number of the one match to replace; 0: all */
    private static String replace(Matcher matcher, String replacement, int occurrence) {

        StringBuilder result = new StringBuilder();
        try {
            for (int number = 1; matcher.find(); number++) {
                if (occurrence != 0 && number != occurrence) {
                    continue;
                }
                matcher.appendReplacement(result, replacement);
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            throw invalid("the replacement is not valid: " + malformed.getMessage());
        }
        return matcher.appendTail(result).toString();
    }

    private static String digest(String algorithm, String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException unknown) {
            throw invalid("there is no such digest [" + algorithm + "]");
        }
    }
}
