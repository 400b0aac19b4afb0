package io.diagon.dsl.aggregation;

import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Members;
import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AggregationsPageTest {
    @Test
    void theReferenceListsAllTypesAndMembers() {
        StringBuilder page = new StringBuilder("""
                # Aggregations

                %s

                These are all types, each with a small body and with its members. Any other member gets status 400.
                OpenSearch's documentation explains them, and [a page](compatibility.md) lists the differences.
                The body of `filter` is a query, and `top_hits` has the members of `inner_hits`.
                """.formatted(GeneratedFile.NOTICE));
        for (AggregationType type : AggregationParser.types()) {
            page.append("\n## %s\n\n`%s`\n".formatted(type.name(), type.example()));
            Stream.concat(Metrics.ofShards().stream(), Metrics.pipelines().stream())
                    .filter(metric -> metric.type().equals(type))
                    .map(Metric::valueNames)
                    .filter(names -> names.size() > 1)
                    .forEach(names -> page.append("\nA path can end in " + code(names) + ".\n"));
            page.append(type.members().isEmpty() ? "" : "\n| Member | Value | Examples |\n|---|---|---|\n");
            for (Members.Member member : type.members()) {
                page.append("| `%s` | %s%s | %s |\n"
                        .formatted(
                                member.name(),
                                member.type().description(),
                                member.whyNoEffect().isEmpty() ? "" : ". **No effect.** " + member.whyNoEffect(),
                                code(member.type().examples())));
            }
        }
        GeneratedFile.check(Path.of("docs/reference/aggregations.md"), page.toString());
    }

    private static String code(Collection<String> texts) {
        return texts.stream().map(text -> "`" + text + "`").collect(Collectors.joining(", "));
    }
}
