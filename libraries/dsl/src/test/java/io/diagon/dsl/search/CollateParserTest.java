package io.diagon.dsl.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.PhraseSuggester;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollateParserTest {
    @Test
    void variablesAreEscapedAsJson() {
        assertThat(valueFor(
                        "a \"b\" \\ c",
                        "{\"source\": {\"term\": {\"{{field}}\": \"{{x}}{{ suggestion }}{{missing}}\"}}}"))
                .isEqualTo("5\"a \"b\" \\ c");
        assertThat(valueFor("b", "\"{\\\"term\\\": {\\\"f\\\": \\\"{{suggestion}}-{{suggestion}}\\\"}}\""))
                .isEqualTo("b-b");
    }

    private static String valueFor(String phrase, String query) {
        PhraseSuggester suggester = parse("{\"query\": " + query
                + ", \"params\": {\"field\": \"f\", \"x\": \"5\\\"\", \"missing\": null, "
                + "\"suggestion\": \"ignored\"}}");
        Query parsed =
                CollateParser.queryFor(phrase, suggester.getCollate(), new QueryContext(new FieldCatalog(List::of), 0));
        assertThat(parsed.getTerm().getField()).isEqualTo("f");
        return parsed.getTerm().getValue().getStringValue();
    }

    @Test
    void aCollateWithoutAQueryHasNoEffect() {
        assertThat(parse("{\"prune\": true}").hasCollate()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'query': '{{suggestion}'} | Improperly closed",
                "{'query': {'id': 'x'}} | unable to find script [x]",
                "{'query': {'source': '', 'lang': 'painless'}} | must have the language [mustache], found [painless]",
                "{'query': {'match': {}}} | [script] unknown field [match]",
                "{'query': {}} | must specify either [source]",
                "{'prune': 'yes'} | prune must be either 'true' or 'false'",
                "{'other': 1} | suggester[phrase][collate] doesn't support field [other]",
            })
    void unsupportedOptionsAreRejected(String collate, String reason) {
        assertThatThrownBy(() -> parse(collate.replace('\'', '"'))).hasMessageContaining(reason);
    }

    private static PhraseSuggester parse(String collate) {
        PhraseSuggester.Builder suggester = PhraseSuggester.newBuilder();
        CollateParser.parse(
                Json.parse(ByteString.copyFrom(collate.getBytes(StandardCharsets.UTF_8))),
                suggester,
                ClusterState.UNKNOWN);
        return suggester.build();
    }
}
