package io.diagon.dsl;

import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.query.QueryParser;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclaration.Trait;
import io.diagon.index.FieldDeclarations;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReferencePagesTest {
    @Test
    void theReferenceListsAllAggregations() {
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
                    .filter(metric -> metric.valueNames().size() > 1)
                    .forEach(metric -> appendValues(metric, page));
            appendMembers(type.members(), page);
        }
        GeneratedFile.check(Path.of("docs/reference/aggregations.md"), page.toString());
    }

    private static void appendValues(Metric metric, StringBuilder page) {
        page.append("\nA path can end in " + code(metric.valueNames()) + ".\n");
        List<String> refused = metric.valueNames().stream()
                .filter(name -> !metric.canOrderBy(Aggregation.getDefaultInstance(), name))
                .toList();
        if (!refused.isEmpty()) {
            page.append("Buckets cannot be ordered by " + code(refused) + ".\n");
        }
    }

    @Test
    void theReferenceListsAllQueries() {
        StringBuilder page = new StringBuilder("""
                # Queries

                %s

                These are all types, each with a small body and with its members. Any other member gets status 400.
                All but `hybrid`, `span_gap` and `wrapper` also have `boost` and `_name`.
                OpenSearch's documentation explains them, and [a page](compatibility.md) lists the differences.
                """.formatted(GeneratedFile.NOTICE));
        for (QueryType type : QueryParser.types()) {
            page.append("\n## %s\n\n`%s`\n".formatted(type.name(), type.example()));
            appendMembers(
                    type.members().stream()
                            .filter(member -> !member.name().matches("boost|_name"))
                            .toList(),
                    page);
        }
        GeneratedFile.check(Path.of("docs/reference/queries.md"), page.toString());
    }

    @Test
    void theReferenceListsAllTypesOfFields() {
        StringBuilder page = new StringBuilder("""
                # Field types

                %s

                These are all types. The uses hold for the default parameters. Any other parameter gets status 400.

                | Type | A value | Uses | Parameters |
                |---|---|---|---|
                """.formatted(GeneratedFile.NOTICE));
        for (FieldDeclaration type : FieldDeclarations.ALL) {
            String uses = EnumSet.range(Trait.TERM_QUERY, Trait.INDEX_SORT).stream()
                    .filter(type::has)
                    .map(use -> use.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                    .collect(Collectors.joining(", "));
            page.append("| `%s` | %s | %s | %s |\n"
                    .formatted(
                            type.name(),
                            code(type.value().lines().toList()),
                            uses,
                            type.parameters().values().stream()
                                    .skip(1)
                                    .map(each ->
                                            "`" + each.key() + (type.ignored().contains(each) ? "` (no effect)" : "`"))
                                    .collect(Collectors.joining(", "))));
        }
        GeneratedFile.check(Path.of("docs/reference/field-types.md"), page.toString());
    }

    private static void appendMembers(List<Members.Member> members, StringBuilder page) {
        page.append(members.isEmpty() ? "" : "\n| Member | Value | Examples |\n|---|---|---|\n");
        for (Members.Member member : members) {
            page.append("| `%s` | %s%s | %s |\n"
                    .formatted(
                            member.name(),
                            member.type().description(),
                            member.whyNoEffect().isEmpty() ? "" : ". **No effect.** " + member.whyNoEffect(),
                            code(member.type().examples())));
        }
    }

    private static String code(Collection<String> texts) {
        return texts.stream().map(text -> "`" + text + "`").collect(Collectors.joining(", "));
    }
}
