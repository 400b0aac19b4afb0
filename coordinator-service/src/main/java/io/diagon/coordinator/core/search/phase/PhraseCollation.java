package io.diagon.coordinator.core.search.phase;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.ExpensiveQueries;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.search.CollateParser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.Corrections;
import io.diagon.protocol.search.PhraseSuggester;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Runs {@code collate} of phrase suggesters after the query phase: asks each shard whether it has a match for the
 * phrases, and removes the phrases of a shard that have none, or marks them if {@code prune} is set. The coordinator
 * has to do this because shards cannot parse a query from JSON.
 */
final class PhraseCollation {
    private final QueryPhase queryPhase;

    PhraseCollation(QueryPhase queryPhase) {
        this.queryPhase = queryPhase;
    }

    /** @param suggester its index among the phrase suggesters */
    private record Phrase(int suggester, String text) {}

    PendingResult<SearchRun.Queried> start(SearchRun.Queried queried, Supplier<ClusterState> state) {
        SearchRun run = queried.run();
        if (!isNeeded(run.plan())) {
            return PendingResult.done(queried);
        }
        return PendingResult.blocking(
                () -> new SearchRun.Queried(run, collate(run, queried.results(), state.get()), queried.startNanos()));
    }

    private static boolean isNeeded(SearchPlan plan) {
        return plan.body().getShard().getPhraseSuggestersList().stream().anyMatch(PhraseSuggester::hasCollate);
    }

    /**
     * Returns the results of the query phase with the phrases that are left. A shard whose queries fail has failed, as
     * in OpenSearch.
     */
    private QueryPhase.Results collate(SearchRun run, QueryPhase.Results found, ClusterState state) {
        SearchPlan plan = run.plan();
        ShardSearchRequest search = plan.body().getShard();
        List<Phrase> phrases = phrases(
                search,
                found.shardResults().stream()
                        .filter(SuggestionReducer::hasSuggested)
                        .toList());
        if (phrases.isEmpty()) {
            return found;
        }
        ShardSearchRequest.Builder request = ShardSearchRequest.newBuilder()
                .setQuery(Queries.matchNone())
                .setNowMillis(search.getNowMillis())
                .addAllCollateQueries(
                        queries(plan, phrases, plan.request().access().view(state)));
        if (search.hasRules()) {
            request.setRules(search.getRules());
        }
        Set<Integer> failed = new HashSet<>();
        plan.shards().forEach(shard -> failed.add(shard.ordinal()));
        found.shardResults().forEach(result -> failed.remove(result.shard().ordinal()));
        SearchPlan collating = plan.without(failed).withRequest(request.build());
        QueryPhase.Results collated =
                queryPhase.start(collating, run.deadline(), run.tracked()).finish();
        Map<Integer, Set<Phrase>> matching = new HashMap<>();
        for (ShardQueryResult shard : collated.shardResults()) {
            List<Boolean> matches = shard.response().getCollateMatchesList();
            Set<Phrase> ofShard = new HashSet<>();
            for (int i = 0; i < matches.size(); i++) { // none after a timeout in the queue
                if (matches.get(i)) {
                    ofShard.add(phrases.get(i));
                }
            }
            matching.put(shard.shard().ordinal(), ofShard);
        }
        List<ShardQueryResult> results = new ArrayList<>();
        for (ShardQueryResult shard : found.shardResults()) {
            Set<Phrase> ofShard = matching.get(shard.shard().ordinal());
            if (ofShard != null) {
                results.add(shard.with(collated(search, shard.response(), ofShard), shard.sortKeys()));
            }
        }
        List<ShardFailure> failures = new ArrayList<>(found.failures());
        failures.addAll(collated.failures());
        return new QueryPhase.Results(results, failures, found.timedOut() || collated.timedOut(), found.aggregations());
    }

    /** The phrases that any shard suggests. */
    private static List<Phrase> phrases(ShardSearchRequest search, List<ShardQueryResult> shards) {
        Set<Phrase> phrases = new LinkedHashSet<>();
        for (int i = 0; i < search.getPhraseSuggestersCount(); i++) {
            if (search.getPhraseSuggesters(i).hasCollate()) {
                for (ShardQueryResult shard : shards) {
                    for (Corrections.Option option :
                            options(shard.response().getCorrections(search.getTermSuggestersCount() + i))) {
                        phrases.add(new Phrase(i, option.getText()));
                    }
                }
            }
        }
        return List.copyOf(phrases);
    }

    /** A phrase suggester has a single entry: the whole text. */
    private static List<Corrections.Option> options(Corrections corrections) {
        return corrections.getEntries(0).getOptionsList();
    }

    private static List<Query> queries(SearchPlan plan, List<Phrase> phrases, ClusterState state) {
        List<IndexMetadata> indices = plan.shards().stream()
                .map(shard -> shard.id().getIndexUuid())
                .distinct()
                .map(state::indexByUuid)
                .flatMap(Optional::stream)
                .toList();
        List<IndexMapping> mappings =
                indices.stream().map(IndexMetadata::getMapping).toList();
        boolean lenientQueryStrings =
                indices.stream().anyMatch(index -> IndexSettings.LENIENT_QUERY_STRINGS.in(index.getSettingsMap()));
        ShardSearchRequest search = plan.body().getShard();
        QueryContext context =
                new QueryContext(new FieldCatalog(() -> mappings), search.getNowMillis(), lenientQueryStrings);
        List<Query> queries = phrases.stream()
                .map(phrase -> CollateParser.queryFor(
                        phrase.text(),
                        search.getPhraseSuggesters(phrase.suggester()).getCollate(),
                        context))
                .toList();
        if (!ClusterSettings.ALLOW_EXPENSIVE_QUERIES.in(state.settings())) {
            queries.forEach(new ExpensiveQueries(mappings)::reject);
        }
        return queries;
    }

    private static ShardSearchResponse collated(
            ShardSearchRequest search, ShardSearchResponse response, Set<Phrase> matching) {
        ShardSearchResponse.Builder result = response.toBuilder();
        for (int i = 0; i < search.getPhraseSuggestersCount(); i++) {
            PhraseSuggester suggester = search.getPhraseSuggesters(i);
            if (!suggester.hasCollate() || response.getCorrectionsCount() == 0) {
                continue;
            }
            Corrections.Entry.Builder entry = result.getCorrectionsBuilder(search.getTermSuggestersCount() + i)
                    .getEntriesBuilder(0);
            List<Corrections.Option> options = entry.getOptionsList();
            entry.clearOptions();
            for (Corrections.Option option : options) {
                boolean matches = matching.contains(new Phrase(i, option.getText()));
                if (suggester.getCollate().getPrune()) {
                    entry.addOptions(option.toBuilder().setCollateMatch(matches));
                } else if (matches) {
                    entry.addOptions(option);
                }
            }
        }
        return result.build();
    }
}
