package io.diagon.benchmarks.corpus;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The least {@code ef_search} with which an index finds 95 % of the ten nearest vectors, to within 5 %.
 *
 * @param value the share that it finds with it
 */
public record Recall(int efSearch, double value) {
    private static final double TARGET = 0.95;
    private static final int MAX_EF_SEARCH = 5_000;

    /** Returns the numbers of the ten vectors that an index finds. */
    public interface Search {
        List<Integer> run(int query, int efSearch) throws IOException;
    }

    /** @param nearest by query */
    public static Recall reach(List<Set<Integer>> nearest, Search search) throws IOException {
        int low = 9;
        Recall high = at(10, nearest, search);
        while (high.value < TARGET && high.efSearch < MAX_EF_SEARCH) {
            low = high.efSearch;
            high = at(2 * low, nearest, search);
        }
        while (high.efSearch - low > Math.max(1, low / 20)) {
            Recall middle = at((low + high.efSearch) / 2, nearest, search);
            if (middle.value < TARGET) {
                low = middle.efSearch;
            } else {
                high = middle;
            }
        }
        return high;
    }

    private static Recall at(int efSearch, List<Set<Integer>> nearest, Search search) throws IOException {
        long found = 0;
        for (int query = 0; query < nearest.size(); query++) {
            found += search.run(query, efSearch).stream()
                    .filter(nearest.get(query)::contains)
                    .count();
        }
        return new Recall(efSearch, found / (10.0 * nearest.size()));
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%d · %.3f", efSearch, value);
    }
}
