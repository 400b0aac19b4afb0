package io.diagon.comparison;

import static io.diagon.comparison.differences.KnownDifferences.isAvoided;

import io.diagon.comparison.generators.RandomMappedSearches;
import io.diagon.comparison.generators.RandomMappings;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Diagon and OpenSearch accept the same random mappings and documents, add the same fields, and answer searches alike.
 * {@code -Ddiagon.mappings=n} sets the volume.
 */
@UsesCluster(dataNodes = 1)
class MappingComparisonTest {
    private static final int MAPPINGS = Integer.getInteger("diagon.mappings", Suite.volume(2, 100));

    private static final int SEARCHES = 40;
    private static final int DOCUMENTS = 8;
    private static final String INDEX = "/fields-of-any-kind";
    private static final SearchAnswers ANSWERS = new SearchAnswers(1e-6);

    /** The known differences after which the indices differ, by a part of OpenSearch's reason to reject a document. */
    private static final Map<String, String> REJECTIONS = Map.of(
            "cannot be changed from",
            "type-of-mixed-array",
            "conflicts with existing",
            "type-of-mixed-array",
            "Inconsistency of field data structures across documents",
            "type-of-mixed-array",
            "TokenStream contract",
            "odd-values-in-documents",
            "DocValuesField",
            "traces-of-rejected-documents",
            "Contexts are mandatory",
            "traces-of-rejected-documents");

    private final DifferenceReport report = new DifferenceReport();
    private String definition = "";

    @Test
    void ofRandomMappings(LocalCluster cluster) {
        compare(BothServers.of(cluster));
    }

    private void compare(BothServers servers) {
        Random seeds = new Random(Suite.seed());
        for (int searched = 0, drawn = 0; searched < MAPPINGS; drawn++) {
            if (drawn > 20 + 2 * MAPPINGS) {
                report.add("too few mappings could be searched");
                break;
            }
            RandomSource random = RandomSource.avoidingDifferences(seeds.nextLong());
            RandomMappings mappings = new RandomMappings(random);
            definition = mappings.index();
            BothServers.Answers created = servers.send("PUT", INDEX, definition);
            if (agree(created, Response::status)
                    && created.ours().status() == 200
                    && compareIndex(servers, random, mappings)) {
                searched++;
            }
            servers.send("DELETE", INDEX, "");
        }
        report.verify("mappings");
    }

    /** Returns whether both indices had the same content, and were searched. */
    private boolean compareIndex(BothServers servers, RandomSource random, RandomMappings mappings) {
        if (!write(servers, 0, mappings::document)) {
            return false;
        }
        BothServers.Answers mapped = servers.send("GET", INDEX + "/_mapping", "");
        if (!agree(mapped, Response::json)) {
            return false;
        }
        JsonNode mapping = mapped.ours().json().at(INDEX + "/mappings");
        RandomMappedSearches searches = new RandomMappedSearches(random, mapping, mappings::document);
        if (!write(servers, DOCUMENTS, searches::storedQuery)) {
            return false;
        }
        for (int i = 0; i < SEARCHES; i++) {
            BothServers.Answers answers = servers.send("POST", INDEX + "/_search", searches.next());
            if (!isKnownRejection(answers)) { // of a percolated document
                add(ANSWERS.difference(answers.theirs(), answers.ours()), answers);
            }
        }
        agree(
                servers.send("POST", INDEX + "/_termvectors/0", searches.termVectors()),
                response -> response.json().path("term_vectors"));
        agree(
                servers.send("GET", INDEX + "/_doc/1?stored_fields=" + searches.storedFields(), ""),
                response -> response.json().path("fields"));
        return true;
    }

    private boolean write(BothServers servers, int firstId, Supplier<String> documents) {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < DOCUMENTS; i++) {
            lines.append("{\"index\":{\"_id\":\"%d\"}}\n%s\n".formatted(firstId + i, documents.get()));
        }
        definition += "\n" + lines;
        BothServers.Answers written = servers.send("POST", INDEX + "/_bulk?refresh=true", lines.toString());
        return !isKnownRejection(written)
                && agree(
                        written,
                        response -> response.json().findValues("status").stream()
                                .map(status -> status.asInt() / 100)
                                .toList());
    }

    private static boolean isKnownRejection(BothServers.Answers answers) {
        return answers.ours().status() < 500
                && REJECTIONS.entrySet().stream()
                        .anyMatch(known ->
                                answers.theirs().text().contains(known.getKey()) && isAvoided(known.getValue()));
    }

    private boolean agree(BothServers.Answers answers, Function<Response, Object> part) {
        boolean areEqual = part.apply(answers.theirs()).equals(part.apply(answers.ours()));
        add(areEqual ? null : "response", answers);
        return areEqual;
    }

    private void add(@Nullable String difference, BothServers.Answers answers) {
        report.add(difference == null ? null : "In the index " + definition + "\ndiffers " + difference, answers);
    }
}
