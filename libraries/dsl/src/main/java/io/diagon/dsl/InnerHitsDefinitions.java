package io.diagon.dsl;

import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.InnerHits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@code inner_hits} that the queries of a search define. Queries of requests without hits may have them
 * too, without effect.
 */
public final class InnerHitsDefinitions {
    /** Parses the options of hits within a hit or a bucket. */
    @FunctionalInterface
    public interface Parser {
        InnerHits.Builder parse(Json options);
    }

    private @Nullable Parser parser;
    /** Of the query that is being parsed, up to the next query on other documents. */
    private List<InnerHits> defined = new ArrayList<>();

    private List<InnerHits> ofSearch = List.of();

    /** Sets the parser. Without one, {@code inner_hits} are ignored and {@code top_hits} is rejected. */
    public void enable(Parser options) {
        parser = options;
    }

    /** Parses the options of a {@code top_hits} aggregation. Its hits have the inner hits of the search. */
    public InnerHits.Builder parseTopHits(Json options) {
        if (parser == null) {
            throw options.invalid("this request does not support [top_hits]");
        }
        InnerHits.Builder hits = parser.parse(options);
        hits.getFetchBuilder().addAllInnerHits(ofSearch);
        return hits;
    }

    /**
     * Must be called after the query of the search was parsed. Returns its inner hits. Later queries do not define any.
     */
    public List<InnerHits> endQuery() {
        ofSearch = defined;
        defined = new ArrayList<>();
        return ofSearch;
    }

    /**
     * Parses a query on other documents than the query around it. The inner hits that are defined in it are those of
     * its own inner hits.
     *
     * @param options {@code inner_hits} of the query; null: none
     */
    public Query define(@Nullable Json options, Supplier<Query> parse) {
        List<InnerHits> outer = defined;
        List<InnerHits> inner = new ArrayList<>();
        defined = inner;
        try {
            Query query = parse.get();
            defined = new ArrayList<>();
            if (options != null && parser != null) {
                outer.add(define(parser.parse(options).setQuery(query), inner, outer, options));
            }
            return query;
        } finally {
            defined = outer;
        }
    }

    /** Lets the inner hits of a parsed query follow a change of that query. */
    public void replace(Query parsed, Query changed) {
        defined.replaceAll(hits -> hits.getQuery().equals(parsed)
                ? hits.toBuilder().setQuery(changed).build()
                : hits);
    }

    private static InnerHits define(
            InnerHits.Builder hits, List<InnerHits> inner, List<InnerHits> others, Json options) {
        if (hits.getName().isEmpty()) {
            hits.setName(defaultName(hits.getQuery()));
        }
        if (others.stream().anyMatch(other -> other.getName().equals(hits.getName()))) {
            throw options.invalid("[inner_hits] already contains an entry for key [" + hits.getName() + "]");
        }
        hits.getFetchBuilder().addAllInnerHits(inner);
        return hits.build();
    }

    private static String defaultName(Query query) {
        return switch (query.getKindCase()) {
            case NESTED -> query.getNested().getPath();
            case HAS_CHILD -> query.getHasChild().getType();
            default -> query.getHasParent().getParentType();
        };
    }
}
