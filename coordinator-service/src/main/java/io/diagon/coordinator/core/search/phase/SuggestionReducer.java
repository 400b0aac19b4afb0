package io.diagon.coordinator.core.search.phase;

import com.google.common.collect.Lists;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.coordinator.core.search.model.Suggested;
import io.diagon.coordinator.core.search.model.Suggestion;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.protocol.search.CompletionSuggester;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.Suggestions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Merges the suggestions of all shards. */
final class SuggestionReducer {
    /** Better suggestions come first: those with a higher score, then by text. */
    private static final Comparator<Suggestion> ORDER = Comparator.comparingDouble(
                    (Suggestion suggestion) -> -suggestion.option().getScore())
            .thenComparing(suggestion -> suggestion.option().getText());

    private SuggestionReducer() {}

    static Suggested reduce(ShardSearchRequest request, List<ShardQueryResult> shardResults) {
        if (!SearchBodyParser.hasSuggesters(request)) {
            return Suggested.NONE;
        }
        List<ShardQueryResult> answered =
                shardResults.stream().filter(SuggestionReducer::hasSuggested).toList();
        return new Suggested(
                completions(request.getSuggestersList(), answered),
                CorrectionReducer.reduce(request, Lists.transform(answered, ShardQueryResult::response)));
    }

    /** A shard whose time ends in the queue runs no suggester. */
    static boolean hasSuggested(ShardQueryResult shard) {
        return shard.response().getSuggestionsCount() + shard.response().getCorrectionsCount() > 0;
    }

    private static List<List<Suggestion>> completions(
            List<CompletionSuggester> suggesters, List<ShardQueryResult> shardResults) {
        List<List<Suggestion>> all = new ArrayList<>();
        for (int i = 0; i < suggesters.size(); i++) {
            CompletionSuggester suggester = suggesters.get(i);
            List<Suggestion> suggestions = new ArrayList<>();
            for (ShardQueryResult result : shardResults) {
                String index = result.shard().id().getIndexName();
                for (Suggestions.Option option :
                        result.response().getSuggestions(i).getOptionsList()) {
                    suggestions.add(new Suggestion(index, option));
                }
            }
            suggestions.sort(ORDER);
            Set<String> texts = new HashSet<>();
            all.add(suggestions.stream()
                    .filter(suggestion -> !suggester.getSkipDuplicates()
                            || texts.add(suggestion.option().getText()))
                    .limit(suggester.getSize())
                    .toList());
        }
        return all;
    }
}
