package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.SearchLimits;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;

/** The options that a scroll cannot have. */
public final class ScrollRules {
    private ScrollRules() {}

    /** Fails with status 400 if the search has one of them. */
    public static void check(SearchRequest search) {
        SearchBody body = search.body();
        if (body.getFrom() > 0) {
            throw SearchException.validation("using [from] is not allowed in a scroll context");
        }
        if (body.getShard().getTrackTotalHitsUpTo() >= 0) {
            throw SearchException.validation("disabling [track_total_hits] is not allowed in a scroll context");
        }
        if (body.getShard().getSize() == 0) {
            throw SearchException.validation("[size] cannot be [0] in a scroll context");
        }
        if (!body.getShard().getCollapseField().isEmpty()) {
            throw SearchException.validation("cannot use `collapse` in a scroll context");
        }
        if (body.getShard().getSearchAfterCount() > 0) {
            throw SearchException.validation("`search_after` cannot be used in a scroll context");
        }
        if (body.getShard().getRescoresCount() > 0) {
            throw SearchException.validation("using [rescore] is not allowed in a scroll context");
        }
        if (Boolean.TRUE.equals(search.options().requestCache())) {
            throw SearchException.validation("[request_cache] cannot be used in a scroll context");
        }
        if (!body.getPitId().isEmpty()) {
            throw SearchException.validation("using [point in time] is not allowed in a scroll context");
        }
        search.targets()
                .forEach(target -> SearchLimits.checkScroll(body.getShard().getSize(), target.index()));
    }
}
