package io.diagon.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Month;
import java.time.format.TextStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Texts for tests of analysis: real ones in 40 languages, HTML, and odd sequences of characters. */
public final class WorldTexts {
    private static final List<String> LANGUAGES = List.of(
            ("ar bg bn ca cs da de el es et eu fa fi fr ga gl he hi hu hy id it ja km ko lt lv nb nl pl pt ro ru sr "
                            + "sv ta th tr uk zh")
                    .split(" ", -1));
    /** The characters that the rules of words and emoji tell apart, and pieces that filters look for. */
    private static final List<String> PIECES = List.of(("a|B|z|y|s|'s|0|7|_|.|,|:|;|'|\"|-|/|#|*|@| | "
                    + "|\n|\t|\u00a0|\u202f|ä|İ|ß|\u0301|\u00ad|\u200d|\u200d|\ufe0f|\ufe0f|\ufe0e|\u20e3|’|·|\u05d0|"
                    + "\u05d1|我|々|カ|ー|ひ|한|"
                    + "ไ|\u0e31|\u0661|１|Ｗ|😀|👍|🏽|❤|©|ℹ|🇫|🇷|🏴|\udb40\udc67|\udb40\udc7f|𝒳|the|of|Wi-Fi|"
                    + "PowerShot500|l'avion|a@b.org|http://x.org/a?b|3.5|key~7")
            .split("\\|", -1));

    private static final List<String> MARKUP =
            List.of(("<p>|</p>|<b class='x'>|</b>|<br/>|&eacute;|&amp;|&#x41;|&nbsp;|&x|<script>var a</script>|<!-- c "
                            + "-->|<![CDATA[d]]>|< ")
                    .split("\\|", -1));
    private static final List<String> STEMS =
            List.of(("a ab as ge bio psych semb vers pos trans form re un tech no rel at y by fl ex oper or st on ch i "
                            + "trek é hop fizz")
                    .split(" ", -1));
    private static final List<String> SUFFIXES = List.of(
            ("s es ies ss sses ed eed ing king ping y ying ied ational tional enci anci izer bli bly ably ibly blies "
                            + "alli ally ently eli ously ization "
                            + "ation ator alism iveness fulness ousness ality ivity bility logi logy logies icate "
                            + "ative alize icity ical ful ness al ance "
                            + "ence er ic able ible ant ement ment ent ion sion tion ou ism ate iti ous ive ize e ll")
                    .split(" ", -1));

    private static final List<List<String>> REAL =
            LANGUAGES.stream().map(WorldTexts::sentences).toList();

    private WorldTexts() {}

    public static String next(Random random) {
        return switch (random.nextInt(6)) {
            case 0 -> joined(random, PIECES, 14);
            case 1 -> joined(random, MARKUP, 3) + real(random) + joined(random, MARKUP, 4) + joined(random, PIECES, 4);
            case 2 -> english(random);
            default -> real(random);
        };
    }

    public static String real(Random random) {
        List<String> sentences = REAL.get(random.nextInt(REAL.size()));
        return sentences.get(random.nextInt(sentences.size()));
    }

    /** Odd characters around a run whose length is near that of the longest token. */
    public static String longRun(Random random) {
        return joined(random, PIECES, 5)
                + joined(random, PIECES, 2).repeat(random.nextInt(60, 270))
                + joined(random, PIECES, 8);
    }

    /**
     * The code points from {@code first} on, without surrogates. Each of them replaces the {@code ?} in a copy of the
     * context.
     */
    public static String codePoints(int first, int count, String context) {
        return IntStream.range(first, first + count)
                .filter(c -> Character.isValidCodePoint(c) && Character.getType(c) != Character.SURROGATE)
                .mapToObj(c -> context.replace("?", Character.toString(c)))
                .collect(Collectors.joining(" "));
    }

    private static String english(Random random) {
        return Stream.generate(() -> joined(random, STEMS, 3) + joined(random, SUFFIXES, 2))
                .limit(12)
                .collect(Collectors.joining(" "));
    }

    private static String joined(Random random, List<String> pieces, int most) {
        return random.ints(random.nextInt(most + 1), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    /**
     * The names that the JDK knows in the language, and the translations of Debian's programs if the machine has them.
     */
    private static List<String> sentences(String language) {
        Locale locale = Locale.of(language);
        List<String> sentences = new ArrayList<>();
        String[] countries = Locale.getISOCountries();
        for (int i = 0; i < countries.length; i += 3) {
            sentences.add(Month.of(1 + i % 11).getDisplayName(TextStyle.FULL, locale) + ", "
                    + Locale.of(LANGUAGES.get(i % LANGUAGES.size()), countries[i])
                            .getDisplayName(locale));
        }
        for (String program : List.of("coreutils", "apt", "glib20")) {
            Path file = Path.of(
                    "/usr/share/locale", language.equals("zh") ? "zh_CN" : language, "LC_MESSAGES", program + ".mo");
            if (Files.exists(file)) {
                addTranslations(file, sentences);
            }
        }
        return sentences;
    }

    /** A message catalog of GNU gettext has a table with the length and the offset of each translation. */
    private static void addTranslations(Path file, List<String> sentences) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            ByteBuffer numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            for (int i = 1; i < numbers.getInt(8); i++) {
                int entry = numbers.getInt(16) + 8 * i;
                if (numbers.getInt(entry) < 400) {
                    sentences.add(new String(
                            bytes, numbers.getInt(entry + 4), numbers.getInt(entry), StandardCharsets.UTF_8));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
