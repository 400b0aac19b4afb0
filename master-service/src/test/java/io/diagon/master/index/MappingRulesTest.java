package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.protocol.mapping.DerivedField;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MappingRulesTest {
    private static final FieldMapping TITLE = field("title", FieldType.TEXT).toBuilder()
            .addFields(field("raw", FieldType.KEYWORD))
            .build();
    private static final FieldMapping AUTHOR = object("author", field("name", FieldType.KEYWORD));

    @Test
    void anAliasMustReferToAField() {
        check(TITLE, AUTHOR, alias("a", "title"), alias("b", "title.raw"), alias("c", "author.name"));
        refuses("an alias must refer to an existing field in the mappings.", alias("a", "nothing"));
        refuses("an alias must refer to an existing field in the mappings.", AUTHOR, alias("a", "author"));
        refuses("Invalid [path] value [a] for field alias [a]: an alias cannot refer to itself.", alias("a", "a"));
        refuses("an alias cannot refer to another alias.", TITLE, alias("a", "title"), alias("b", "a"));
    }

    @Test
    void copyToMustReferToAField() {
        check(TITLE, AUTHOR, copy("a", "title"), copy("b", "not.there.yet"), copy("c", "author.name"));
        refuses("Cannot copy to field [author] since it is mapped as an object", AUTHOR, copy("a", "author"));
        refuses("[copy_to] may not be used to copy to a multi-field: [title.raw]", TITLE, copy("a", "title.raw"));
        refuses("[copy_to] may not be used to copy to a multi-field: [title.x]", TITLE, copy("a", "title.x"));
        refuses(
                "[copy_to] may not be used to copy from a multi-field: [a.b]",
                field("a", FieldType.TEXT).toBuilder().addFields(copy("b", "c")).build());
    }

    @Test
    void rejectsReservedEmptyAndTooLongFieldNames() {
        check(field("a/b", FieldType.LONG), field(" ", FieldType.LONG), object("o", field("_id", FieldType.LONG)));
        refuses("Field [_ignored] is defined more than once", field("_ignored", FieldType.LONG));
        refuses("Invalid field name []", object("o", field("", FieldType.LONG)));
        refuses("Invalid field name [a.b]", field("a.b", FieldType.LONG));
        assertThatThrownBy(() -> check(Map.of("index.mapping.field_name_length.limit", "4"), TITLE))
                .hasMessage("Field name [title] is longer than the limit of [4] characters");
    }

    @Test
    void limitsTheNumberOfFields() {
        Map<String, String> five = Map.of("index.mapping.total_fields.limit", "5");
        check(five, TITLE, AUTHOR, alias("a", "title"));
        assertThatThrownBy(() -> check(five, TITLE, AUTHOR, alias("a", "title"), alias("b", "title")))
                .hasMessage("Limit of total fields [5] has been exceeded");
        IndexMapping derived = IndexMapping.newBuilder()
                .addAllProperties(List.of(TITLE, AUTHOR, alias("a", "title")))
                .putDerived("d", DerivedField.getDefaultInstance())
                .build();
        assertThatThrownBy(() -> MappingRules.check(derived, five))
                .hasMessage("Limit of total fields [5] has been exceeded");
    }

    @Test
    void limitsTheLengthOfAllFullNames() {
        List<FieldMapping> fields = IntStream.range(0, 60)
                .mapToObj(i -> field("f" + i, FieldType.LONG))
                .toList();
        check(field("n".repeat(40_000), FieldType.LONG));
        refuses(
                "Limit of total length of field names",
                field("n".repeat(40_000), FieldType.OBJECT).toBuilder()
                        .addAllProperties(fields)
                        .build());
    }

    @Test
    void limitsTheMappingDepth() {
        check(nested(20));
        refuses("Limit of mapping depth [20] has been exceeded due to object field [o.o", nested(21));
        assertThatThrownBy(() -> check(Map.of("index.mapping.depth.limit", "1000"), nested(51)))
                .hasMessageStartingWith("Limit of mapping depth [50] has been exceeded");
        Map<String, String> two = Map.of("index.mapping.depth.limit", "2");
        assertThatThrownBy(() -> check(two, object("x", object("y", field("z", FieldType.LONG)))))
                .hasMessage("Limit of mapping depth [2] has been exceeded due to object field [x.y]");
    }

    @Test
    void limitsDeeperMultiFieldsToo() {
        check(multiFields(5, "a"));
        refuses("Limit of mapping depth with multi-fields and dots [60] has been exceeded", multiFields(96, "a"));
        refuses("Limit of total length of field names [2000000] has been exceeded", multiFields(9, "a".repeat(48_000)));
    }

    @Test
    void limitsTheTargetsOfCopyTo() {
        refuses("Limit of mapping depth with multi-fields and dots", copy("a", "b.".repeat(60) + "c"));
        refuses("Limit of total length of field names", copy("a", "b".repeat(2_000_000)));
    }

    private static FieldMapping multiFields(int depth, String name) {
        FieldMapping own = field(name, FieldType.KEYWORD);
        return depth == 0
                ? own
                : own.toBuilder().addFields(multiFields(depth - 1, name)).build();
    }

    private static FieldMapping nested(int depth) {
        FieldMapping field = field("leaf", FieldType.LONG);
        for (int i = 1; i < depth; i++) {
            field = object("o", field);
        }
        return field;
    }

    @Test
    void aConflictPrintsNoLargeValue() {
        FieldMapping.Builder field = field("a", FieldType.KEYWORD).toBuilder();
        IndexMapping known = IndexMapping.newBuilder().addProperties(field).build();
        field.getNullValueBuilder().setStringValue("ä".repeat(100_000));
        IndexMapping update = IndexMapping.newBuilder().addProperties(field).build();

        assertThatThrownBy(() -> MappingMerge.merge(known, update, false, Map.of()))
                .hasMessageEndingWith(" bytes]");
    }

    @ParameterizedTest
    @CsvSource({"term_vector, yes", "similarity, boolean"})
    void anUpdateCannotChangeHowAFieldIsIndexed(String parameter, String value) {
        IndexMapping known = IndexMapping.newBuilder().addProperties(TITLE).build();
        IndexMapping update = IndexMapping.newBuilder()
                .addProperties(
                        TITLE.toBuilder().putOtherParameters(parameter, ByteString.copyFromUtf8('"' + value + '"')))
                .build();

        assertThatThrownBy(() -> MappingMerge.merge(known, update, false, Map.of()))
                .hasMessageContaining("Cannot update parameter [" + parameter + "]");
        assertThat(MappingMerge.merge(update, update, false, Map.of())).isEqualTo(update);
    }

    private static void refuses(String reason, FieldMapping... fields) {
        assertThatThrownBy(() -> check(fields)).message().contains(reason);
    }

    private static void check(FieldMapping... fields) {
        check(Map.of(), fields);
    }

    private static void check(Map<String, String> settings, FieldMapping... fields) {
        IndexMapping mapping =
                IndexMapping.newBuilder().addAllProperties(List.of(fields)).build();
        assertThat(MappingMerge.merge(IndexMapping.getDefaultInstance(), mapping, false, settings))
                .isEqualTo(mapping);
    }

    private static FieldMapping field(String name, FieldType type) {
        return FieldMapping.newBuilder().setName(name).setType(type).build();
    }

    private static FieldMapping object(String name, FieldMapping child) {
        return field(name, FieldType.OBJECT).toBuilder().addProperties(child).build();
    }

    private static FieldMapping alias(String name, String path) {
        return field(name, FieldType.ALIAS).toBuilder().setAliasPath(path).build();
    }

    private static FieldMapping copy(String name, String target) {
        return field(name, FieldType.KEYWORD).toBuilder().addCopyTo(target).build();
    }
}
