package io.diagon.benchmarks.rest;

import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Documents with a place, nested items and a note. They have an index of their own, because nested documents make every
 * search of their index slower.
 *
 * <p>The words of notes have syllables. Few of them differ in one letter, as in a language. In the texts, each word
 * differs in one letter from hundreds of others, so a suggester would look at no word that differs in two.
 */
final class Orders {
    static final String INDEX = "orders";

    static final String PROPERTIES = """
        {"place": {"type": "geo_point"}, "note": {"type": "text"}, \
        "items": {"type": "nested", "properties": {"product": {"type": "keyword"}, "price": {"type": "double"}}}}""";

    private static final int MOST_ITEMS = 5;
    private static final int PRODUCTS = 1_000;
    private static final int WORDS = 50_000;
    private static final int NOTE_WORDS = 20;
    private static final String CONSONANTS = "bcdfghklmnprstvw";
    private static final String VOWELS = "aeiou";

    private Orders() {}

    /** Generates a quarter as many documents as there are texts. */
    static void forEach(RestOptions options, BiConsumer<String, String> add) {
        Random random = new Random(options.seed());
        for (int number = 0; number < options.documents() / 4; number++) {
            String items = IntStream.rangeClosed(0, random.nextInt(MOST_ITEMS))
                    .mapToObj(item -> """
                        {"product": "p%d", "price": %d}""".formatted(random.nextInt(PRODUCTS), random.nextInt(1_000)))
                    .collect(Collectors.joining(","));
            add.accept(Integer.toString(number), """
                {"place": %s, "note": "%s", "items": [%s]}""".formatted(place(random), note(random), items));
        }
    }

    private static String note(Random random) {
        // By Zipf's law
        return Stream.generate(() -> word((int) Math.pow(WORDS, random.nextDouble())))
                .limit(NOTE_WORDS)
                .collect(Collectors.joining(" "));
    }

    /** Returns the word with this rank, which has two to five syllables. */
    private static String word(int rank) {
        Random letters = new Random(rank * 0x9E3779B97F4A7C15L); // spreads the seeds
        StringBuilder word = new StringBuilder();
        for (int syllables = 2 + letters.nextInt(4); syllables > 0; syllables--) {
            word.append(CONSONANTS.charAt(letters.nextInt(CONSONANTS.length())));
            word.append(VOWELS.charAt(letters.nextInt(VOWELS.length())));
        }
        return word.toString();
    }

    /** A word that is in about one of 500 notes. */
    static String middlingWord(Random random) {
        return word(500 + random.nextInt(1_000));
    }

    /** Such a word with one wrong letter. */
    static String misspeltWord(Random random) {
        StringBuilder word = new StringBuilder(middlingWord(random));
        word.setCharAt(1 + random.nextInt(word.length() - 1), (char) ('a' + random.nextInt(26)));
        return word.toString();
    }

    /** A query for an expensive item of ten products. */
    static String item(Random random) {
        String products = IntStream.range(0, 10)
                .mapToObj(product -> "\"p" + random.nextInt(PRODUCTS) + '"')
                .collect(Collectors.joining(","));
        return """
            {"nested": {"path": "items", "query": {"bool": {"must": [{"terms": {"items.product": [%s]}}, \
            {"range": {"items.price": {"gte": 500}}}]}}}}""".formatted(products);
    }

    /** A query for a box with a quarter of the places. */
    static String quarter(Random random) {
        int south = random.nextInt(60) - 60;
        int west = random.nextInt(180) - 180;
        return """
            {"geo_bounding_box": {"place": {"top": %d, "left": %d, "bottom": %d, \
            "right": %d}}}""".formatted(south + 60, west, south, west + 180);
    }

    static String place(Random random) {
        return """
            {"lat": %.4f, "lon": %.4f}""".formatted(random.nextDouble() * 120 - 60, random.nextDouble() * 360 - 180);
    }
}
