package io.diagon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.IndexTemplate.Kind;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IndexTemplatesTest {
    private static final String REPLICAS = "index.number_of_replicas";
    private static final String SHARDS = "index.number_of_shards";

    @Test
    void theComposableTemplateWithTheHighestPriorityHidesAllOthers() {
        ClusterState state = state(
                template(Kind.LEGACY, "old", "*", 9, setting(REPLICAS, "5")),
                template(Kind.COMPOSABLE, "low", "logs-*", 1, setting(SHARDS, "1")),
                template(Kind.COMPOSABLE, "high", "logs-app-*", 2, setting(SHARDS, "2")));

        assertThat(settingsOf(state, "logs-app-1")).containsExactlyEntriesOf(Map.of(SHARDS, "2"));
        assertThat(settingsOf(state, "other")).containsExactlyEntriesOf(Map.of(REPLICAS, "5"));
    }

    @Test
    void legacyTemplatesApplyTogetherInTheirOrder() {
        ClusterState state = state(
                template(Kind.LEGACY, "b", "logs-*", 1, setting(SHARDS, "2")),
                template(Kind.LEGACY, "a", "*", 2, setting(SHARDS, "3")),
                template(Kind.LEGACY, "c", "*", 0, setting(REPLICAS, "4")));

        assertThat(settingsOf(state, "logs-1")).containsEntry(SHARDS, "3").containsEntry(REPLICAS, "4");
    }

    @Test
    void aPatternThatMatchesEverythingDoesNotApplyToHiddenIndices() {
        ClusterState state = state(template(Kind.COMPOSABLE, "all", "*", 0, setting(SHARDS, "2")));

        assertThat(IndexTemplates.forIndex(state, "hidden", true).getSettingsMap())
                .isEmpty();
    }

    @Test
    void aRepeatedComponentIsMergedOnce() {
        IndexDefinition.Builder part = IndexDefinition.newBuilder().addNullSettings(SHARDS);
        ClusterState state = state(template(Kind.COMPONENT, "part", "", 0, setting(SHARDS, "1")).toBuilder()
                .setDefinition(part)
                .build());
        IndexTemplate twice = IndexTemplate.newBuilder()
                .addAllComposedOf(List.of("part", "part"))
                .build();

        assertThat(IndexTemplates.compose(state, twice).getNullSettingsList()).containsExactly(SHARDS);
    }

    @Test
    void componentsAreMergedFieldByField() {
        IndexTemplate own = template(
                        Kind.COMPOSABLE,
                        "own",
                        "*",
                        0,
                        fields(object("a", field("y", FieldType.LONG), field("z", FieldType.DATE))))
                .toBuilder()
                .addComposedOf("part")
                .build();
        ClusterState state = state(
                own,
                template(
                        Kind.COMPONENT,
                        "part",
                        "",
                        0,
                        fields(object("a", field("x", FieldType.TEXT), field("y", FieldType.KEYWORD)))));

        assertThat(IndexTemplates.forIndex(state, "any", false).getMapping())
                .isEqualTo(fields(object(
                                "a",
                                field("x", FieldType.TEXT),
                                field("y", FieldType.LONG),
                                field("z", FieldType.DATE)))
                        .getMapping());
    }

    private static Map<String, String> settingsOf(ClusterState state, String index) {
        return IndexTemplates.forIndex(state, index, false).getSettingsMap();
    }

    private static ClusterState state(IndexTemplate... templates) {
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .addAllTemplates(List.of(templates))
                .build());
    }

    private static IndexTemplate template(
            Kind kind, String name, String pattern, long priority, IndexDefinition definition) {
        return IndexTemplate.newBuilder()
                .setKind(kind)
                .setName(name)
                .addIndexPatterns(pattern)
                .setPriority(priority)
                .setDefinition(definition)
                .build();
    }

    private static IndexDefinition setting(String name, String value) {
        return IndexDefinition.newBuilder().putSettings(name, value).build();
    }

    private static IndexDefinition fields(FieldMapping... fields) {
        return IndexDefinition.newBuilder()
                .setMapping(IndexMapping.newBuilder().addAllProperties(List.of(fields)))
                .build();
    }

    private static FieldMapping object(String name, FieldMapping... children) {
        return field(name, FieldType.OBJECT).toBuilder()
                .addAllProperties(List.of(children))
                .build();
    }

    private static FieldMapping field(String name, FieldType type) {
        return FieldMapping.newBuilder().setName(name).setType(type).build();
    }
}
