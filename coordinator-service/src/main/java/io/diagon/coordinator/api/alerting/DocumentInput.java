package io.diagon.coordinator.api.alerting;

import io.diagon.dsl.json.Json;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The queries of a document monitor. A {@link DocumentScan} runs them on the new documents. */
record DocumentInput(String indices, List<Query> queries) implements MonitorInput {
    /** One search has so many queries, unless their clauses pass its limit. */
    static final int BATCH_SIZE = 100;

    /** @param json as findings show it */
    record Query(String id, String name, List<String> tags, Json json) {
        /** A value that does not fit the type of a field in one index matches nothing there. */
        Json toSearch(int number) {
            return json.required("query")
                    .under("query")
                    .with(
                            "fields",
                            json.find("fields")
                                    .filter(fields -> !fields.asList().isEmpty())
                                    .orElse(null))
                    .with("lenient", Json.of(true))
                    .with("_name", Json.of(Integer.toString(number)))
                    .under("query_string");
        }

        boolean isMeantBy(TermExpression.Term term) {
            return switch (term.member()) {
                case "id" -> id.equals(term.value());
                case "name" -> name.equals(term.value());
                default -> tags.contains(term.value());
            };
        }
    }

    static Predicate<TermExpression.Term> termsOf(List<Query> queries) {
        return term -> queries.stream().anyMatch(query -> query.isMeantBy(term));
    }

    static DocumentInput parse(Json input) {
        input.allowOnly("input", "doc_level_input");
        Json json = input.required("doc_level_input");
        json.allowOnly("doc_level_input", "description", "indices", "queries", "fan_out_enabled");
        String indices = String.join(",", json.required("indices").asTexts());
        List<Query> queries = Monitor.each("queries", json.required("queries").asList(), DocumentInput::query);
        if (indices.isEmpty() || queries.isEmpty()) {
            throw json.invalid("[indices] and [queries] must not be empty");
        }
        Monitor.requireUnique("queries", queries.stream().map(Query::id), json);
        return new DocumentInput(indices, queries);
    }

    private static Query query(Json json) {
        json.allowOnly("query", "id", "name", "query", "tags", "fields", "query_field_names");
        String name = json.required("name").asText();
        String id = json.textOr("id", name);
        var _ = json.required("query").asText();
        return new Query(
                id, name, json.find("tags").map(Json::asTexts).orElse(List.of()), json.with("id", Json.of(id)));
    }

    /** A query that matches if one of those in the range does. Their names are their numbers. */
    Json anyOf(int from, int to) {
        return Json.array(IntStream.range(from, to)
                        .mapToObj(i -> queries.get(i).toSearch(i))
                        .toList())
                .under("should")
                .under("bool");
    }
}
