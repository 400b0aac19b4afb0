package io.diagon.benchmarks.corpus;

import java.util.Random;

/** The words of a corpus, ordered by document frequency. */
public interface Words {
    /** The rank of the word that is in about this share of the documents. Rank 0 is the most frequent. */
    int rank(double share);

    /** The word with this rank, or the last word if there are fewer. */
    String word(int rank);

    /** A random word that is in about this share of the documents. */
    default String around(double share, Random random) {
        int rank = rank(share);
        return word(rank - rank / 3 + random.nextInt(1 + rank * 2 / 3));
    }

    /** A word that is in about a fifth of the documents. */
    default String frequent(Random random) {
        return around(0.2, random);
    }

    /** A word that is in about 6 of 1,000 documents. */
    default String middling(Random random) {
        return around(0.006, random);
    }

    /** The words of the synthetic corpus. */
    static Words synthetic() {
        return new Words() {
            @Override
            public int rank(double share) {
                return SyntheticCorpus.rank(share);
            }

            @Override
            public String word(int rank) {
                return SyntheticCorpus.word(rank);
            }
        };
    }
}
