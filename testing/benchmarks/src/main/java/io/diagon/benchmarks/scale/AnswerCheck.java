package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.rest.Connection;
import io.diagon.migration.compare.AnswerComparison;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Compares the answers of each index with those of the first one. A workload that fails is not measured. */
final class AnswerCheck {
    private static final AnswerComparison COMPARISON = new AnswerComparison(Set.of(Workload.ESTIMATE));

    private final Map<String, JsonNode> firstAnswers = new HashMap<>();
    private final List<String> failures = new ArrayList<>();

    /** Returns the workloads that all indices answer alike. */
    List<Workload> keepEqual(List<Workload> workloads, List<LogIndex> indices) {
        return workloads.stream()
                .filter(workload -> indices.stream().allMatch(index -> isEqual(workload, index)))
                .toList();
    }

    void requireNoFailure() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException("some classes were not measured " + failures);
        }
    }

    private boolean isEqual(Workload workload, LogIndex index) {
        int requests = workload.kind() == Workload.Kind.SQL ? 1 : 5; // a join can take a minute
        String difference = null;
        try (Connection connection = new Connection(index.server())) {
            for (int number = 0; number < requests && difference == null; number++) {
                JsonNode answer = comparable(workload, index.send(connection, workload.withExactTerms(), number));
                JsonNode first = firstAnswers.computeIfAbsent(workload.name() + number, _ -> answer);
                difference = switch (workload.kind()) {
                    case HITS, AGGREGATION -> COMPARISON.difference(first, answer);
                    case SCROLL, SQL -> first.equals(answer) ? null : "the rows differ";
                };
            }
        } catch (IOException failure) {
            difference = failure.toString();
        }
        if (difference != null) {
            failures.add(workload.name() + " on " + index.nodes() + ": " + difference);
            System.err.println(failures.getLast());
        }
        return difference == null;
    }

    /** Removes the parts of an answer that depend on the index: its name, generated ids and the order of a scroll. */
    private static JsonNode comparable(Workload workload, List<String> pages) {
        JsonMapper json = JsonMapper.shared();
        if (workload.kind() == Workload.Kind.SCROLL) {
            return json.valueToTree(pages.stream()
                    .flatMap(page -> json.readTree(page).findValues("_source").stream())
                    .map(JsonNode::toString)
                    .sorted()
                    .toList());
        }
        JsonNode answer = json.readTree(pages.getFirst());
        for (JsonNode hit : answer.at("/hits/hits")) {
            ((ObjectNode) hit).set("_id", hit.at("/_source/trace/id")).remove("_index");
        }
        // A percentile errs by a share of the ranks, and the sizes of the lines grow exponentially with their rank.
        // A host has few lines, whose sizes have gaps. So the tolerance is about 8 % of the ranks.
        for (JsonNode percentiles : answer.findValues("values")) {
            percentiles.forEachEntry((percent, value) ->
                    ((ObjectNode) percentiles).put(percent, 5 + Math.log10(100 + value.asDouble())));
        }
        return answer;
    }
}
