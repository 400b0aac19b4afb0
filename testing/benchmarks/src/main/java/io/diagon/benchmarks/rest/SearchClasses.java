package io.diagon.benchmarks.rest;

import static io.diagon.benchmarks.rest.QueryWords.FREQUENT;
import static io.diagon.benchmarks.rest.QueryWords.MIDDLING;

import io.diagon.benchmarks.corpus.Document;
import io.diagon.benchmarks.rest.RequestClass.Group;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The classes of searches without aggregations. */
final class SearchClasses {
    private final RequestClasses classes;

    SearchClasses(RequestClasses classes) {
        this.classes = classes;
    }

    void addAll() {
        queries();
        pages();
        positions();
        besideHits();
        orders();
        classes.add(Group.FEW_VARIANTS, "match, a frequent word", random -> """
            {"query": %s}""".formatted(FREQUENT.match(random, 1)));
        classes.add(Group.FEW_VARIANTS, "all by time", _ -> """
            {"sort": [{"time": "desc"}]}""");
    }

    private void queries() {
        query("match, a middling word", random -> MIDDLING.match(random, 1));
        query("match, two frequent words", random -> FREQUENT.match(random, 2));
        query("match, five words", random -> """
            {"match": {"body": "%s"}}""".formatted(mixed(random, 2, 3)));
        query("match, all of two", random -> """
            {"match": {"body": {"query": "%s", "operator": "and"}}}""".formatted(mixed(random, 1, 1)));
        query("match, two of four", random -> """
            {"match": {"body": {"query": "%s", "minimum_should_match": 2}}}""".formatted(mixed(random, 2, 2)));
        query("match_phrase", random -> """
            {"match_phrase": {"body": "%s"}}""".formatted(phrase(random)));
        query("multi_match", random -> """
            {"multi_match": {"query": "%s", "fields": ["title^2", "body"]}}""".formatted(mixed(random, 1, 1)));
        query("query_string", random -> """
            {"query_string": {"default_field": "body", \
            "query": "+%s -%s"}}""".formatted(mixed(random, 1, 1), MIDDLING.any(random, 1)));
        query("prefix", random -> """
            {"prefix": {"body": "%s"}}""".formatted(MIDDLING.any(random, 1)));
        query("fuzzy", random -> """
            {"fuzzy": {"body": "%s"}}""".formatted(MIDDLING.any(random, 1)));
        query("match in a range", random -> filtered(FREQUENT.match(random, 1), range(random)));
        query("match of a keyword", random -> filtered(FREQUENT.match(random, 2), """
            {"term": {"few": "f%d"}}""".formatted(random.nextInt(10))));
        query("terms of a keyword", random -> """
            {"terms": {"many": [%s]}}""".formatted(random.ints(20, 0, 100_000)
                .mapToObj(value -> "\"m" + value + '"')
                .collect(Collectors.joining(","))));
    }

    private void pages() {
        add("range, counted", random -> """
            {"size": 0, "track_total_hits": true, "query": %s}""".formatted(range(random)));
        twoWords("match, all counted", "\"track_total_hits\": true");
        twoWords("match by value", "\"sort\": [{\"value\": \"desc\"}]");
        add("range by time", random -> """
            {"query": %s, "sort": [{"time": "desc"}]}""".formatted(range(random)));
        add("keyword after a value", random -> """
            {"query": {"term": {"some": "s%d"}}, "sort": [{"value": "asc"}], \
            "search_after": [%d]}""".formatted(random.nextInt(1000), random.nextInt(Document.VALUES)));
        twoWords("match, page 50", "\"from\": 490");
        twoWords("match, page 650", "\"from\": 6490");
        twoWords("match, 100 hits without source", "\"size\": 100, \"_source\": false");
    }

    private void positions() {
        query("intervals", random -> """
            {"intervals": {"body": {"match": {"query": "%s", "max_gaps": 5, \
            "ordered": true}}}}""".formatted(phrase(random)));
        query("intervals of alternatives", random ->
                """
            {"intervals": {"body": {"all_of": {"max_gaps": 10,
                "intervals": [{"match": {"query": "%s"}}, {"any_of": {"intervals": [
              {"match": {"query": "%s"}}, {"match": {"query": \
            "%s"}}]}}]}}}}""".formatted((Object[]) mixed(random, 1, 2).split(" ")));
        query("span_near", random -> """
            {"span_near": {"slop": 5, "clauses": [{"span_term": {"body": "%s"}}, \
            {"span_term": {"body": "%s"}}]}}""".formatted(FREQUENT.sequence(random, 2).toArray()));
        query("more_like_this", random -> """
            {"more_like_this": {"fields": ["body"], "like": "%s", \
            "min_term_freq": 1}}""".formatted(MIDDLING.any(random, 10)));
    }

    private void besideHits() {
        twoWords("highlight", "\"highlight\": {\"fields\": {\"body\": {}}}");
        // The sides order hits with equal scores differently. So a value decides which hit stands for a group,
        twoWords("collapse", """
            "sort": ["_score", "value"], "collapse": {"field": "some"}""");
        twoWords("collapse, with the best of each group", """
            "sort": ["_score", "value"], "collapse": {"field": "some", "inner_hits": {"name": "best", "size": 2}}""");
        // and a low weight keeps the hits at the end of the window off the page.
        add("rescore", random -> """
            {"query": %s, "rescore": {"window_size": 100, "query": {"rescore_query_weight": 0.05,
              "rescore_query": {"match_phrase": {"body": \
            "%s"}}}}}""".formatted(FREQUENT.match(random, 2), phrase(random)));
    }

    private void orders() {
        add("orders: suggest terms", random -> """
            {"suggest": {"s": {"text": "%s", "term": {"field": "note", \
            "suggest_mode": "always"}}}}""".formatted(misspelt(random, 3)));
        add("orders: suggest a phrase", random -> """
            {"suggest": {"s": {"text": "%s %s", "phrase": {"field": "note", \
            "direct_generator": [{"field": "note", \
            "suggest_mode": "always"}]}}}}""".formatted(Orders.middlingWord(random), misspelt(random, 2)));
        query("orders: nested", Orders::item);
        query(
                "orders: nested, with the best items",
                random -> Orders.item(random).replace("\"path\"", "\"inner_hits\": {}, \"path\""));
        query("orders: within a distance", random -> """
            {"bool": {"filter": [{"geo_distance": {"distance": "300km", \
            "place": %s}}]}}""".formatted(Orders.place(random)));
        add("orders: nearest", random -> """
            {"sort": [{"_geo_distance": {"place": %s}}]}""".formatted(Orders.place(random)));
    }

    /** Adds searches for two frequent words, with more members in the body. */
    private void twoWords(String name, String members) {
        add(name, random -> "{\"query\": " + FREQUENT.match(random, 2) + ", " + members + "}");
    }

    private void query(String name, Function<Random, String> query) {
        add(name, random -> "{\"query\": " + query.apply(random) + "}");
    }

    private void add(String name, Function<Random, String> body) {
        classes.add(Group.SEARCHES, name, body);
    }

    private static String filtered(String query, String filter) {
        return """
            {"bool": {"must": [%s], "filter": [%s]}}""".formatted(query, filter);
    }

    /** A random range with a tenth of the values. */
    private static String range(Random random) {
        int from = random.nextInt(Document.VALUES * 9 / 10);
        return """
            {"range": {"value": {"gte": %d, "lt": %d}}}""".formatted(from, from + Document.VALUES / 10);
    }

    private static String mixed(Random random, int frequent, int middling) {
        return FREQUENT.any(random, frequent) + " " + MIDDLING.any(random, middling);
    }

    private static String phrase(Random random) {
        return String.join(" ", FREQUENT.sequence(random, 2));
    }

    private static String misspelt(Random random, int count) {
        return Stream.generate(() -> Orders.misspeltWord(random))
                .distinct()
                .limit(count)
                .collect(Collectors.joining(" "));
    }
}
