package io.diagon.coordinator.core.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CreateIndexParserTest {
    @Test
    void fieldNamesWithDotsBecomeObjects() {
        List<FieldMapping> fields =
                properties("'a.b':{'type':'long'},'a':{'dynamic':'strict','properties':{'c':{'type':'long'}}},"
                        + "'a.d.e.':{'type':'ip'}");
        assertThat(fields).hasSize(1);
        assertThat(fields.getFirst().getDynamicValue()).isNotZero();
        assertThat(fields.getFirst().getPropertiesList())
                .extracting(FieldMapping::getName)
                .containsExactly("b", "c", "d");
        assertThat(properties("'x.':{'type':'long'},' ':{'type':'long'},'p/q':{'type':'long'}"))
                .extracting(FieldMapping::getName)
                .containsExactly("x", " ", "p/q");
    }

    @Test
    void invalidFieldNamesAreRejected() {
        assertThatThrownBy(() -> properties("'':{'type':'long'}")).hasMessageContaining("name cannot be empty string");
        assertThatThrownBy(() -> properties("'.a':{'type':'long'}"))
                .hasMessageContaining("name cannot be empty string");
        assertThatThrownBy(() -> properties("'a..b':{'type':'long'}"))
                .hasMessageContaining("name cannot be empty string");
        assertThatThrownBy(() -> properties("'..':{'type':'long'}")).hasMessageContaining("Invalid field name ..");
        assertThatThrownBy(() -> properties("'a':{'type':'long'},'a.b':{'type':'long'}"))
                .hasMessageContaining("can't merge a non object mapping [a] with an object mapping");
        assertThatThrownBy(() -> properties("'t':{'type':'text','fields':{'a.b':{'type':'long'}}}"))
                .hasMessageContaining("Field name [a.b] which is a multi field of [t] cannot contain '.'");
        assertThatThrownBy(() -> properties("'" + "a.".repeat(20_000) + "b':{'type':'long'}"))
                .hasMessageContaining("fields are nested more than [50] deep");
    }

    @Test
    void aHundredThousandFieldsOfOneObjectAreParsedFast() {
        String many = IntStream.range(0, 100_000)
                .mapToObj(i -> "'a.f" + i + "':{'type':'long'}")
                .collect(Collectors.joining(","));
        assertThat(properties(many).getFirst().getPropertiesCount()).isEqualTo(100_000);
    }

    @Test
    void aliasFiltersMustBeValidQueries() {
        assertThat(filtered("{'term':{'user':'kim'}}").getAliasesOrThrow("mine").getFilter())
                .isNotEmpty();
        assertThat(filtered("{}").getAliasesOrThrow("mine").getFilter()).isEmpty();
        assertThatThrownBy(() -> filtered("{'foo':{}}"))
                .hasMessage("failed to parse filter for alias [mine]")
                .hasRootCauseMessage("unknown query [foo]");
        assertThatThrownBy(() -> filtered("{'bool':{'must':[{'foo':{}}]}}"))
                .hasMessage("failed to parse filter for alias [mine]");
        assertThatThrownBy(() -> filtered("[]")).hasMessageContaining("[filter] of an alias has to be an object");
    }

    private static CreateIndexCommand.Builder filtered(String filter) {
        return create("{'aliases':{'mine':{'filter':" + filter + "}}}");
    }

    private static List<FieldMapping> properties(String properties) {
        List<FieldMapping> fields = create("{'mappings':{'properties':{" + properties + "}}}")
                .getMapping()
                .getPropertiesList();
        assertThat(fields).extracting(FieldMapping::getType).doesNotContain(FieldType.FIELD_TYPE_UNSPECIFIED);
        return fields;
    }

    private static CreateIndexCommand.Builder create(String body) {
        return CreateIndexParser.parse(
                "index", Json.parse(ByteString.copyFrom(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8))));
    }
}
