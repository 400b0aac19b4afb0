package io.diagon.benchmarks.corpus;

import java.util.ArrayDeque;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Random documents with 50 to 150 words and a title of 3 to 8, out of a vocabulary of 500,000 by Zipf's law. The same
 * seed gives the same documents.
 */
public final class SyntheticCorpus implements Corpus {
    private static final int VOCABULARY = 500_000;

    private final int documents;
    private final long seed;
    private final AliasTable words;

    public SyntheticCorpus(int documents, long seed) {
        this.documents = documents;
        this.seed = seed;
        double[] weights = new double[VOCABULARY];
        for (int rank = 0; rank < VOCABULARY; rank++) {
            weights[rank] = 1.0 / (rank + 1);
        }
        this.words = new AliasTable(weights);
    }

    @Override
    public int size() {
        return documents;
    }

    @Override
    public String identity() {
        return "synthetic " + documents + " " + seed;
    }

    @Override
    public void forEach(Consumer<Document> consumer) {
        Random random = new Random(seed);
        for (int number = 0; number < documents; number++) {
            String title = text(random, 3 + random.nextInt(6));
            String body = text(random, 50 + random.nextInt(101));
            consumer.accept(Document.of(number, title, body, random));
        }
    }

    private String text(Random random, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append(i == 0 ? "" : " ").append(word(words.draw(random)));
        }
        return text.toString();
    }

    /** The word with this rank. Rank 0 is the most frequent. */
    static String word(int rank) {
        return "w" + Integer.toString(rank, 36);
    }

    /** The rank of the word that is in about this share of the documents. */
    static int rank(double share) {
        double harmonic = Math.log(VOCABULARY) + 0.5772;
        double each = -Math.log1p(-Math.min(share, 0.999)) / 100;
        return Math.clamp((long) (1 / (each * harmonic)), 0, VOCABULARY - 1);
    }

    /**
     * Draws from a discrete distribution in constant time (Vose, A Linear Algorithm For Generating Random Numbers With
     * a Given Distribution, 1991).
     */
    private static final class AliasTable {
        private final double[] stay;
        private final int[] alias;

        AliasTable(double[] weights) {
            int size = weights.length;
            double sum = 0;
            for (double weight : weights) {
                sum += weight;
            }
            stay = new double[size];
            alias = new int[size];
            ArrayDeque<Integer> small = new ArrayDeque<>();
            ArrayDeque<Integer> large = new ArrayDeque<>();
            for (int i = 0; i < size; i++) {
                stay[i] = weights[i] * size / sum;
                (stay[i] < 1 ? small : large).add(i);
            }
            while (!small.isEmpty() && !large.isEmpty()) {
                int less = small.remove();
                int more = large.remove();
                alias[less] = more;
                stay[more] -= 1 - stay[less];
                (stay[more] < 1 ? small : large).add(more);
            }
            small.forEach(i -> stay[i] = 1);
            large.forEach(i -> stay[i] = 1);
        }

        int draw(Random random) {
            int at = random.nextInt(stay.length);
            return random.nextDouble() < stay[at] ? at : alias[at];
        }
    }
}
