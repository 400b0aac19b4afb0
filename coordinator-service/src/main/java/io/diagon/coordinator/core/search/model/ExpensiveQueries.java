package io.diagon.coordinator.core.search.model;

import com.google.protobuf.Message;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.RequestParts;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.EachFieldQuery;
import io.diagon.protocol.query.ExprQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.FuzzyQuery;
import io.diagon.protocol.query.HasChildQuery;
import io.diagon.protocol.query.HasParentQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.ParentIdQuery;
import io.diagon.protocol.query.PercolateQuery;
import io.diagon.protocol.query.PrefixQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.WildcardQuery;
import io.diagon.settings.ClusterSettings;
import io.diagon.text.LowerCase;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Rejects the queries that {@code search.allow_expensive_queries: false} forbids, wherever they occur in a request. */
public final class ExpensiveQueries {
    /** Types whose queries on many terms are slow. The others have an index for them, or few terms. */
    private static final Set<FieldType> STRINGS = EnumSet.of(
            FieldType.TEXT, FieldType.MATCH_ONLY_TEXT, FieldType.SEMANTIC, FieldType.KEYWORD, FieldType.FLAT_OBJECT);

    private final Map<String, FieldType> types = new TreeMap<>();

    public ExpensiveQueries(Collection<IndexMapping> mappings) {
        for (IndexMapping mapping : mappings) {
            FieldCatalog.forEachField(
                    mapping,
                    (name, field) ->
                            types.merge(name, field.getType(), (one, other) -> STRINGS.contains(one) ? one : other));
        }
    }

    /** @throws SearchException EXPENSIVE_QUERY if the message contains such a query */
    public void reject(Message message) {
        switch (message) {
            case PrefixQuery prefix -> rejectPrefix(prefix.getField());
            case WildcardQuery wildcard -> reject("[wildcard] queries", wildcard.getField());
            case RegexpQuery regexp -> reject("[regexp] queries", regexp.getField());
            case FuzzyQuery fuzzy -> reject("[fuzzy] queries", fuzzy.getField());
            case RangeQuery range -> reject("[range] queries on [text] or [keyword] fields", range.getField());
            case MatchQuery match -> reject(match, match.getField());
            case MultiMatchQuery match -> {
                boolean prefix = match.getType() == MultiMatchQuery.Type.BOOL_PREFIX;
                MatchQuery options = match.getMatch().toBuilder()
                        .setLastTokenIsPrefix(prefix)
                        .build();
                names(match.getFieldsList()).forEach(field -> reject(options, field));
            }
            case EachFieldQuery each -> {
                String kind = LowerCase.of(each.getQuery().getKindCase().name());
                for (String field : names(each.getFieldsList())) {
                    switch (each.getQuery().getKindCase()) {
                        case EXISTS -> {}
                        case PREFIX -> rejectPrefix(field);
                        default -> reject("[" + kind + "] queries", field);
                    }
                }
            }
            case NestedQuery _, HasChildQuery _, HasParentQuery _, ParentIdQuery _ ->
                throw forbidden("[joining] queries");
            case PercolateQuery percolate -> throw forbidden("[percolate] queries");
            case Query query when query.hasScript() -> throw forbidden("[script] queries");
            case FunctionScoreQuery score when score.getScriptScore() -> throw forbidden("[script score] queries");
            case ExprQuery expression -> throw forbidden("[expr] queries");
            default -> RequestParts.children(message).forEach(this::reject);
        }
    }

    private static List<String> names(List<FieldAndBoost> fields) {
        return fields.isEmpty()
                ? List.of("*")
                : fields.stream().map(FieldAndBoost::getField).toList();
    }

    private void reject(MatchQuery match, String field) {
        if (match.hasFuzziness()) {
            reject("[fuzzy] queries", field);
        }
        if (match.getLastTokenIsPrefix()) {
            rejectPrefix(field);
        }
    }

    private void rejectPrefix(String field) {
        if (isString(field)) {
            throw new SearchException(
                    ErrorCode.EXPENSIVE_QUERY,
                    forbidden("[prefix] queries").getMessage()
                            + " For optimised prefix queries on text fields please enable [index_prefixes].");
        }
    }

    private void reject(String queries, String field) {
        if (isString(field)) {
            throw forbidden(queries);
        }
    }

    /** @param field a name, a pattern, or a path in a flat_object field */
    private boolean isString(String field) {
        return types.entrySet().stream()
                .filter(entry -> STRINGS.contains(entry.getValue()))
                .anyMatch(entry -> Wildcards.matches(field, entry.getKey())
                        || (entry.getValue() == FieldType.FLAT_OBJECT && field.startsWith(entry.getKey() + ".")));
    }

    private static SearchException forbidden(String queries) {
        return new SearchException(
                ErrorCode.EXPENSIVE_QUERY,
                queries + " cannot be executed when '" + ClusterSettings.ALLOW_EXPENSIVE_QUERIES.name()
                        + "' is set to false.");
    }
}
