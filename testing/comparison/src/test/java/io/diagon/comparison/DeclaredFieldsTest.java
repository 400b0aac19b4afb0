package io.diagon.comparison;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclaration.Trait;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldTypes;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.UsesCluster;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends each type of field, with each parameter and in each use, to Diagon and to OpenSearch. */
@UsesCluster(dataNodes = 1)
class DeclaredFieldsTest {
    private static final SearchAnswers ANSWERS = new SearchAnswers(1e-6);

    /** OpenSearch has them in plugins. */
    private static final Set<String> ONLY_OURS = Set.of("knn_vector", "icu_collation_keyword");

    /** It needs a model, so its own test sends it. */
    private static final String SEMANTIC = "semantic";

    private static final Map<Trait, String> USES = Map.of(
            Trait.TERM_QUERY, "'query': {'term': {'%s': %s}}",
            Trait.RANGE_QUERY, "'query': {'range': {'%s': {'gte': %s}}}",
            Trait.SORT, "'sort': '%s'",
            Trait.TERMS_AGGREGATION, "'aggs': {'a': {'terms': {'field': '%s'}}}");

    private final DifferenceReport report = new DifferenceReport();

    @Test
    @Tag("full")
    void eachTypeHasTheUsesThatItDeclares(LocalCluster cluster) {
        BothServers servers = create(cluster, "/uses");
        for (FieldDeclaration type : FieldDeclarations.ALL) {
            if (type.name().equals(SEMANTIC) || FieldTypes.isObject(type.type())) {
                continue;
            }
            String name = type.name();
            map(servers, "/uses", type, name, definition(type));
            String document = type.value().isEmpty() ? "{}" : "{\"%s\": %s}".formatted(name, type.value());
            servers.ok("PUT", "/uses/_doc/1?refresh", document);
            JsonNode value = JsonMapper.shared().readTree(type.value().isEmpty() ? "1" : type.value());
            JsonNode part = value.isContainer() ? value.iterator().next() : value;
            USES.forEach((trait, use) -> {
                BothServers.Answers answers = search(servers, type, use.formatted(name, part.isObject() ? "1" : part));
                if (type.has(trait) != (answers.ours().status() == 200)) {
                    report.add("the declaration is wrong about " + trait, answers);
                }
            });
            search(servers, type, "'fields': ['%s']".formatted(name));
        }
        report.verify("declared-uses");
    }

    @Test
    void eachParameterComesBackAsInOpenSearch(LocalCluster cluster) {
        BothServers servers = create(cluster, "/parameters");
        for (FieldDeclaration type : FieldDeclarations.ALL) {
            if (type.name().equals(SEMANTIC)) {
                continue;
            }
            ObjectNode fields = JsonMapper.shared().createObjectNode();
            type.parameters().forEach((key, parameter) -> {
                for (int i = 0; i < parameter.examples().size(); i++) {
                    JsonNode value =
                            JsonMapper.shared().readTree(parameter.examples().get(i));
                    fields.set(type.name() + "-" + key + i, definition(type).set(key, value));
                }
            });
            // An update is slow, so the fields go one by one only if a server refuses some of them.
            BothServers.Answers all = servers.send("PUT", "/parameters/_mapping", "{\"properties\": " + fields + "}");
            if (all.ours().status() != 200 || (all.theirs().status() != 200 && !ONLY_OURS.contains(type.name()))) {
                fields.forEachEntry((name, field) -> map(servers, "/parameters", type, name, field));
            }
        }
        BothServers.Answers answers = servers.send("GET", "/parameters/_mapping", "");
        JsonNode ours = answers.ours().json().at("/parameters/mappings/properties");
        answers.theirs().json().at("/parameters/mappings/properties").forEachEntry((name, theirs) -> {
            if (!theirs.equals(ours.get(name))
                    && !(name.startsWith("geo_point-index") && KnownDifferences.isAvoided("points-without-an-index"))) {
                report.add(name + ": " + theirs + " and " + ours.get(name));
            }
        });
        report.verify("declared-parameters");
        servers.diagon().put("/parameters/_mapping", "{\"properties\": " + ours + "}"); // clients send it back
    }

    private static BothServers create(LocalCluster cluster, String index) {
        BothServers servers = BothServers.of(cluster);
        servers.ok("PUT", index, """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 0},
                 "mappings": {"properties": {"other": {"type": "keyword"}}}}""");
        return servers;
    }

    private static ObjectNode definition(FieldDeclaration type) {
        return ((ObjectNode) JsonMapper.shared().readTree("{" + type.required() + "}")).put("type", type.name());
    }

    private void map(BothServers servers, String index, FieldDeclaration type, String name, JsonNode definition) {
        BothServers.Answers answers =
                servers.send("PUT", index + "/_mapping", "{\"properties\": {\"%s\": %s}}".formatted(name, definition));
        if (answers.ours().status()
                != (ONLY_OURS.contains(type.name()) ? 200 : answers.theirs().status())) {
            report.add("the status differs", answers);
        }
    }

    private BothServers.Answers search(BothServers servers, FieldDeclaration type, String members) {
        BothServers.Answers answers = servers.send("POST", "/uses/_search", "{" + members.replace('\'', '"') + "}");
        if (!ONLY_OURS.contains(type.name()) && !isKnownToDiffer(type.name() + " " + members)) {
            report.add(ANSWERS.difference(answers.theirs(), answers.ours()), answers);
        }
        return answers;
    }

    private static boolean isKnownToDiffer(String use) {
        return use.matches("constant_keyword '(sort|aggs|fields).*")
                        && KnownDifferences.isAvoided("values-of-constant-keywords")
                || use.startsWith("flat_object 'fields'") && KnownDifferences.isAvoided("fields-of-flat-objects")
                || use.contains("_range 'sort'") && KnownDifferences.isAvoided("sort-by-ranges")
                || use.startsWith("completion 'query': {'term'") && KnownDifferences.isAvoided("terms-of-completions")
                || use.startsWith("wildcard 'query': {'range'") && KnownDifferences.isAvoided("ranges-of-wildcards");
    }
}
