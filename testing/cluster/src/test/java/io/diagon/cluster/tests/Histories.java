package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.tests.DocumentOperation.Kind;
import io.diagon.cluster.tests.DocumentOperation.Outcome;
import io.diagon.cluster.tests.DocumentOperation.Stamp;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.JsonNode;

/** Checks what {@link DocumentClients} have seen. */
final class Histories {
    private Histories() {}

    static void check(RestClient rest, String index, Map<String, List<DocumentOperation>> histories) {
        histories.forEach((id, history) -> {
            assertThat(Linearizability.holds(history))
                    .as(() -> "history of " + id + ":\n" + text(history))
                    .isTrue();
            comparedOnce(id, history);
            present(rest, index, id, history);
        });
    }

    /** Checks that no two writes with the same expected version were both acknowledged. */
    private static void comparedOnce(String id, List<DocumentOperation> history) {
        Set<Long> expected = new HashSet<>();
        history.stream()
                .filter(operation -> operation.kind() == Kind.COMPARE_AND_SET && operation.outcome() == Outcome.DONE)
                .forEach(operation -> assertThat(expected.add(operation.expected()))
                        .as(() -> "compared twice in " + id + ":\n" + text(history))
                        .isTrue());
    }

    /** Checks that each document has its last acknowledged version or a later one. */
    private static void present(RestClient rest, String index, String id, List<DocumentOperation> history) {
        Optional<DocumentOperation> last = history.stream()
                .filter(operation -> operation.stamp() != null)
                .max(Comparator.comparingLong(operation -> operation.stamp().seqNo()));
        if (last.isEmpty() || last.get().kind() == Kind.DELETE) {
            return;
        }
        AtomicReference<RestClient.Response> answer = new AtomicReference<>();
        Poll.until("the primary answers", () -> {
            answer.set(rest.send("GET", "/" + index + "/_doc/" + id + "?preference=_primary", ""));
            assertThat(answer.get().status()).as(answer.get().text()).isIn(200, 404);
            return true;
        });
        RestClient.Response response = answer.get();
        if (response.status() == 404) {
            assertThat(history)
                    .as(() -> "nobody deleted " + id + ":\n" + text(history))
                    .anyMatch(operation -> operation.kind() == Kind.DELETE && operation.outcome() == Outcome.UNKNOWN);
            return;
        }
        JsonNode document = response.json();
        Stamp stamp = last.get().stamp();
        Stamp there = new Stamp(
                document.get("_seq_no").asLong(),
                document.get("_primary_term").asLong(),
                document.get("_version").asLong());
        if (there.seqNo() == stamp.seqNo()) {
            assertThat(there).as(id).isEqualTo(stamp);
            assertThat(document.at("/_source/value").asLong())
                    .as(id)
                    .isEqualTo(last.get().value());
        } else {
            assertThat(there.seqNo()).as(id).isGreaterThan(stamp.seqNo());
        }
    }

    private static String text(List<DocumentOperation> history) {
        StringBuilder text = new StringBuilder();
        long start =
                history.stream().mapToLong(DocumentOperation::invoked).min().orElse(0);
        history.stream()
                .sorted(Comparator.comparingLong(DocumentOperation::invoked))
                .forEach(operation -> text.append(String.format(
                        "%10d %10s %-16s %-8s expected %d value %d %s%n",
                        (operation.invoked() - start) / 1000,
                        operation.certain() ? (operation.completed() - start) / 1000 : "?",
                        operation.kind(),
                        operation.outcome(),
                        operation.expected(),
                        operation.value(),
                        operation.stamp() == null ? "" : operation.stamp())));
        return text.toString();
    }
}
