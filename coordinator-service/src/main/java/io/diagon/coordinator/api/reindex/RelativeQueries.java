package io.diagon.coordinator.api.reindex;

import com.google.protobuf.Message;
import io.diagon.dsl.RequestParts;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.FuzzyQuery;
import io.diagon.protocol.query.HasChildQuery;
import io.diagon.protocol.query.HasParentQuery;
import io.diagon.protocol.query.KnnQuery;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MoreLikeThisQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Rewrite;
import io.diagon.protocol.query.SpanQuery;

/** Finds the queries whose matches depend on other documents: on their joins, ranks, statistics or terms. */
final class RelativeQueries {
    private RelativeQueries() {}

    static boolean occurIn(Message request) {
        return RequestParts.anyMatch(request, RelativeQueries::isRelative);
    }

    private static boolean isRelative(Message message) {
        return switch (message) {
            case HasChildQuery _, HasParentQuery _, KnnQuery _, MoreLikeThisQuery _ -> true;
            case FunctionScoreQuery score -> score.hasMinScore();
            case MatchQuery match -> match.hasCutoffFrequency();
            // These expand to a limited number of terms.
            case FuzzyQuery _, Fuzziness _, Rewrite _, SpanQuery _ -> true;
            case MatchPhraseQuery phrase -> phrase.getLastTokenIsPrefix();
            case MultiMatchQuery match -> match.getType() == MultiMatchQuery.Type.PHRASE_PREFIX;
            default -> false;
        };
    }
}
