package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.rest.RequestClass.Group;
import io.diagon.benchmarks.rest.RequestClass.Request;
import io.diagon.migration.compare.AnswerComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of sending each request of a class to both sides.
 *
 * @param differences one line for each request with different answers
 */
record AnswerCheck(RequestClass checked, List<String> differences) {
    /** @param authorization empty: none */
    static AnswerCheck run(Clients clients, RequestClass checked, String authorization) throws InterruptedException {
        Queue<Request> open = new ConcurrentLinkedQueue<>(checked.requests());
        List<List<String>> found = clients.run(connections -> {
            List<String> differences = new ArrayList<>();
            for (Request request = open.poll(); request != null; request = open.poll()) {
                byte[] bytes = request.bytes(authorization);
                String difference = difference(
                        checked,
                        connections.map(connection -> JsonMapper.shared().readTree(connection.fetch(bytes))));
                if (difference != null) {
                    differences.add(request + ": " + difference);
                }
            }
            return differences;
        });
        return new AnswerCheck(checked, found.stream().flatMap(List::stream).toList());
    }

    /**
     * Whether the speed of the class may be compared. Among thousands of requests, a few differ by chance: in the order
     * of hits with equal scores, or in an approximate value. More than 1 % show that the sides do different work.
     */
    boolean isComparable() {
        return differences.size() * 100 <= checked.requests().size();
    }

    private static @Nullable String difference(RequestClass checked, Sides<JsonNode> answers) {
        if (checked.group() == Group.GETS) {
            return answers.baseline().path("_source").equals(answers.diagon().path("_source")) ? null : "_source";
        }
        return new AnswerComparison(checked.tolerance()).difference(answers.baseline(), answers.diagon());
    }
}
