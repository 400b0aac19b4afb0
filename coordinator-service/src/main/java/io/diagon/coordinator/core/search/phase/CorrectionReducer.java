package io.diagon.coordinator.core.search.phase;

import io.diagon.protocol.search.Corrections;
import io.diagon.protocol.search.Corrections.Entry;
import io.diagon.protocol.search.Corrections.Option;
import io.diagon.protocol.search.PhraseSuggester;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TermSuggester;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Merges the corrections that term and phrase suggesters found on all shards. */
final class CorrectionReducer {
    private static final Comparator<Option> BY_SCORE =
            Comparator.comparingDouble(Option::getScore).reversed();
    private static final Comparator<Option> BY_FREQUENCY =
            Comparator.comparingLong(Option::getFrequency).reversed();

    private CorrectionReducer() {}

    static List<Corrections> reduce(ShardSearchRequest request, List<ShardSearchResponse> shards) {
        List<Corrections> merged = new ArrayList<>();
        for (TermSuggester suggester : request.getTermSuggestersList()) {
            Comparator<Option> order = suggester.getSortByFrequency()
                    ? BY_FREQUENCY.thenComparing(BY_SCORE)
                    : BY_SCORE.thenComparing(BY_FREQUENCY);
            merged.add(merge(column(shards, merged.size()), order, suggester.getSize()));
        }
        for (PhraseSuggester suggester : request.getPhraseSuggestersList()) {
            merged.add(merge(column(shards, merged.size()), BY_SCORE, suggester.getSize()));
        }
        return merged;
    }

    private static List<Corrections> column(List<ShardSearchResponse> shards, int suggester) {
        return shards.stream().map(shard -> shard.getCorrections(suggester)).toList();
    }

    private static Corrections merge(List<Corrections> shards, Comparator<Option> order, int size) {
        Corrections.Builder merged = Corrections.newBuilder();
        double cutoff =
                shards.stream().mapToDouble(Corrections::getCutoffScore).max().orElse(0);
        int entries = shards.isEmpty() ? 0 : shards.getFirst().getEntriesCount();
        for (int i = 0; i < entries; i++) {
            Map<String, Option> options = new LinkedHashMap<>();
            for (Corrections shard : shards) {
                // Shards with another mapping may split the text into fewer terms.
                if (i < shard.getEntriesCount()) {
                    shard.getEntries(i)
                            .getOptionsList()
                            .forEach(option -> options.merge(option.getText(), option, CorrectionReducer::both));
                }
            }
            Entry first = shards.getFirst().getEntries(i);
            merged.addEntries(first.toBuilder()
                    .clearOptions()
                    .addAllOptions(options.values().stream()
                            .filter(option -> option.getScore() > cutoff)
                            .sorted(order.thenComparing(Option::getText))
                            .limit(size)
                            .toList()));
        }
        return merged.build();
    }

    private static Option both(Option one, Option other) {
        Option.Builder both = one.toBuilder()
                .setScore(Math.max(one.getScore(), other.getScore()))
                .setFrequency(one.getFrequency() + other.getFrequency());
        if (one.hasCollateMatch()) {
            both.setCollateMatch(one.getCollateMatch() || other.getCollateMatch());
        }
        return both.build();
    }
}
