package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.corpus.Words;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** A range of ranks from which queries draw the words of the texts. */
enum QueryWords {
    /** 100 words, each in 6 to 50 % of the documents. They form 4,950 pairs. */
    FREQUENT(10, 110),
    /** 3,000 words, each in 0.2 to 1.5 % of the documents. */
    MIDDLING(500, 3_500);

    private static final Words WORDS = Words.synthetic();

    private final int from;
    private final int to;

    QueryWords(int from, int to) {
        this.from = from;
        this.to = to;
    }

    /** Different words in alphabetical order, so that the same words never count as two queries. */
    String any(Random random, int count) {
        return sequence(random, count).stream().sorted().collect(Collectors.joining(" "));
    }

    /** Different words in random order, for queries in which the order matters. */
    List<String> sequence(Random random, int count) {
        return random.ints(from, to)
                .distinct()
                .limit(count)
                .mapToObj(WORDS::word)
                .toList();
    }

    /** A query for any of {@code count} words. */
    String match(Random random, int count) {
        return """
            {"match": {"body": "%s"}}""".formatted(any(random, count));
    }
}
