package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.discovery.Membership;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ChangeIndexStateCommand;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ManageIndexCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import io.diagon.protocol.cluster.UpdateIndexSettingsCommand;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.RecordBatch;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexDecidersTest {
    private final ClusterState state = create(ClusterState.UNKNOWN, "films");

    @ParameterizedTest
    @CsvSource({
        "Films,must be lowercase",
        "_films,must not start with",
        "a b,must not contain the following characters",
        "a#b,must not contain '#'",
        "..,must not be",
    })
    void rejectsInvalidIndexNames(String name, String why) {
        assertThatThrownBy(() -> create(state, name))
                .isInstanceOfSatisfying(
                        SearchException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_INDEX_NAME))
                .hasMessageStartingWith("Invalid index name [" + name + "], ")
                .hasMessageContaining(why);
    }

    @Test
    void theAliasesOfADataStreamWaitForTheEndOfTheUpgrade() {
        ClusterStateMessage.Builder cluster = ClusterStateMessage.newBuilder();
        cluster.addTemplatesBuilder()
                .setName("logs")
                .addIndexPatterns("logs")
                .setTimestampField("time")
                .getDefinitionBuilder()
                .putAliases("all", AliasMetadata.getDefaultInstance());
        IntFunction<Decision> createAt = level -> DataStreamChanges.addIndex(
                ClusterState.of(cluster.setFeatureLevel(level).build()), "logs", "uuid", 1);

        assertThat(createAt.apply(2).records())
                .anyMatch(each -> each.getIndexPut().containsAliases("all"));
        assertThatThrownBy(() -> createAt.apply(1)).hasMessageContaining("finish the upgrade");
    }

    @Test
    void aDeepTimestampFieldIsRejectedWithoutARecursion() {
        ClusterStateMessage.Builder cluster = ClusterStateMessage.newBuilder();
        cluster.addTemplatesBuilder()
                .setName("logs")
                .addIndexPatterns("logs")
                .setTimestampField("a.".repeat(20_000) + "a");

        assertThatThrownBy(() -> DataStreamChanges.addIndex(ClusterState.of(cluster.build()), "logs", "uuid", 1))
                .hasMessageContaining("nested more than");
    }

    @Test
    void rejectsADuplicateIndex() {
        assertThatThrownBy(() -> create(state, "films")).hasMessage("index [films/uuid-films] already exists");
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName("films")
                .setAutoCreate(true)
                .build();
        assertThat(IndexCreation.create(state, command, "other", 1).records()).isEmpty();
    }

    @Test
    void addsNewFieldsAndRejectsTypeChanges() {
        ClusterState mapped =
                apply(state, IndexChanges.putMapping(state, mapping(false, field("year", FieldType.LONG))));
        assertThat(mapped.indexByUuid("uuid-films").orElseThrow().getMapping().getPropertiesList())
                .extracting(FieldMapping::getName)
                .containsExactly("year");
        assertThat(mapped.indexByUuid("uuid-films").orElseThrow().getMapping().getVersion())
                .isEqualTo(2);

        assertThatThrownBy(() -> IndexChanges.putMapping(mapped, mapping(false, field("year", FieldType.TEXT))))
                .hasMessage("mapper [year] cannot be changed from type [long] to type [text]");
        assertThat(IndexChanges.putMapping(mapped, mapping(true, field("year", FieldType.TEXT)))
                        .records())
                .isEmpty();
    }

    @Test
    void aPolicyThatWasRemovedMeanwhileDeletesNothing() {
        DeleteIndexCommand byPolicy = DeleteIndexCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .setManagedRevision(0)
                .build();
        ManageIndexCommand removal =
                ManageIndexCommand.newBuilder().setIndexUuid("uuid-films").build();
        ClusterState removed = apply(state, IndexChanges.manage(state, removal));

        assertThat(IndexDeletion.delete(state, byPolicy).records()).hasSize(1);
        assertThatThrownBy(() -> IndexDeletion.delete(removed, byPolicy)).hasMessageContaining("version conflict");
    }

    @Test
    void anImportedIndexSkipsTermsAndHasNoPolicy() {
        IndexMetadata.Builder dangling = state.indexByUuid("uuid-films").orElseThrow().toBuilder()
                .setName("old")
                .setUuid("old")
                .setPrimaryTerms(0, 3);
        dangling.getManagedBuilder().getPolicyBuilder().setName("delete");

        IndexMetadata imported = apply(state, IndexCreation.importDangling(state, dangling.build(), 1))
                .indexByUuid("old")
                .orElseThrow();

        assertThat(imported.getPrimaryTerms(0)).isGreaterThan(4);
        assertThat(imported.getManaged().hasPolicy()).isFalse();
    }

    @Test
    void rejectsAChangeOfTheAnalyzer() {
        ClusterState mapped =
                apply(state, IndexChanges.putMapping(state, mapping(false, field("title", FieldType.TEXT))));
        FieldMapping english = field("title", FieldType.TEXT).toBuilder()
                .setAnalyzer("english")
                .build();
        assertThatThrownBy(() -> IndexChanges.putMapping(mapped, mapping(false, english)))
                .hasMessage("Mapper for [title] conflicts with existing mapper:\n"
                        + "\tCannot update parameter [analyzer] from [default] to [english]");
    }

    @Test
    void rejectsStaticAndUnknownSettings() {
        assertThatThrownBy(() -> settings("index.number_of_shards", "3"))
                .hasMessage("Can't update non dynamic settings [[index.number_of_shards]] for open indices "
                        + "[[films/uuid-films]]");
        assertThatThrownBy(() -> settings("index.foo", "3")).hasMessageStartingWith("unknown setting [index.foo]");
        assertThat(settings("index.refresh_interval", "5s")
                        .indexByUuid("uuid-films")
                        .orElseThrow()
                        .getSettingsMap())
                .containsEntry("index.refresh_interval", "5s");
    }

    @ParameterizedTest
    @CsvSource({
        "day,asc,",
        "day|title.raw,asc|desc,",
        "year,asc,unknown index sort field:[year]",
        "title,asc,invalid index sort field:[title]",
        "hidden,asc,docvalues not found for index sort field:[hidden]",
        "day,upwards,'Illegal sort order:[upwards], must be one of [asc, desc]'",
    })
    void sortFieldsMustBeMapped(String fields, String orders, @Nullable String refused) {
        IndexMapping mapping = IndexMapping.newBuilder()
                .addProperties(field("day", FieldType.DATE))
                .addProperties(field("title", FieldType.TEXT).toBuilder().addFields(field("raw", FieldType.KEYWORD)))
                .addProperties(field("hidden", FieldType.LONG).toBuilder().setDocValues(false))
                .build();
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName("sorted")
                .setMapping(mapping)
                .putSettings("index.sort.field", fields.replace('|', ','))
                .putSettings("index.sort.order", orders.replace('|', ','))
                .build();
        if (refused == null) {
            assertThat(IndexCreation.create(state, command, "uuid", 1).records())
                    .isNotEmpty();
        } else {
            assertThatThrownBy(() -> IndexCreation.create(state, command, "uuid", 1))
                    .hasMessage(refused);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "index.reorder,true,yes,Failed to parse value [yes] as only [true] or [false] are allowed.",
        "index.merge.scheduler.auto_throttle,false,often,Failed to parse value [often] as only [true] or "
                + "[false] are allowed.",
        "index.codec,best_compression,best,'unknown value for [index.codec] must be one of [default, "
                + "lucene_default, lz4, best_compression, zlib, zstd, zstd_no_dict] but was: best'",
    })
    void validatesStaticIndexSettings(String name, String good, String bad, String why) {
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName("books")
                .putSettings(name, good)
                .build();
        assertThat(IndexCreation.create(state, command, "uuid", 1).records()).isNotEmpty();
        assertThatThrownBy(() -> IndexCreation.create(
                        state, command.toBuilder().putSettings(name, bad).build(), "uuid", 1))
                .hasMessage(why);
        assertThatThrownBy(() -> settings(name, good)).hasMessageStartingWith("Can't update non dynamic settings");
    }

    @Test
    void rejectsTooLongFieldNames() {
        ClusterState strict = settings("index.mapping.field_name_length.limit", "4");
        assertThat(IndexChanges.putMapping(strict, mapping(false, field("year", FieldType.LONG)))
                        .records())
                .hasSize(1);
        assertThatThrownBy(() -> IndexChanges.putMapping(strict, mapping(true, field("title", FieldType.TEXT))))
                .hasMessage("Field name [title] is longer than the limit of [4] characters");
    }

    @ParameterizedTest
    @CsvSource({
        "5,10,",
        "5,4,index.number_of_routing_shards [4] must be >= index.number_of_shards [5]",
        "4,6,the number of source shards [4] must be a factor of [6]",
    })
    void routingShardsMustBeAMultipleOfShards(String shards, String slots, @Nullable String refused) {
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName("routed")
                .putSettings("index.number_of_shards", shards)
                .putSettings("index.number_of_routing_shards", slots)
                .build();
        if (refused == null) {
            assertThat(IndexCreation.create(state, command, "uuid", 1).records())
                    .isNotEmpty();
        } else {
            assertThatThrownBy(() -> IndexCreation.create(state, command, "uuid", 1))
                    .hasMessage(refused);
        }
    }

    @Test
    void rejectsWaitingForMoreCopiesThanConfigured() {
        assertThat(settings("index.write.wait_for_active_shards", "2")).isNotEqualTo(state);
        assertThatThrownBy(() -> settings("index.write.wait_for_active_shards", "3"))
                .hasMessage("invalid index.write.wait_for_active_shards[3]: cannot be greater than number of shard "
                        + "copies [2]");
    }

    @Test
    void removesAnUnknownStoredSetting() {
        IndexMetadata old = state.indexByUuid("uuid-films").orElseThrow().toBuilder()
                .putSettings("index.store.kind", "niofs")
                .build();
        ClusterState stored = apply(state, new Decision(List.of(Decision.put(old))));
        UpdateIndexSettingsCommand command = UpdateIndexSettingsCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .addRemovedSettings("index.store.kind")
                .build();

        assertThat(apply(stored, IndexChanges.updateSettings(stored, command, 1))
                        .indexByUuid("uuid-films")
                        .orElseThrow()
                        .getSettingsMap())
                .isEmpty();
        assertThatThrownBy(() -> IndexChanges.updateSettings(state, command, 1))
                .hasMessageStartingWith("unknown setting [index.store.kind]");
    }

    @ParameterizedTest
    @CsvSource({"index.number_of_shards", "index.codec", "index.analysis.analyzer.mine.type"})
    void rejectsTheRemovalOfStaticSettings(String name) {
        UpdateIndexSettingsCommand command = UpdateIndexSettingsCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .addRemovedSettings(name)
                .build();
        assertThatThrownBy(() -> IndexChanges.updateSettings(state, command, 1))
                .hasMessage("Can't update non dynamic settings [[" + name + "]] for open indices [[films/uuid-films]]");
    }

    @Test
    void closesAndOpensAnIndex() {
        ClusterState closed = apply(state, IndexChanges.changeState(state, change(IndexMetadata.State.CLOSED)));
        assertThat(closed.indexByUuid("uuid-films").orElseThrow().getState()).isEqualTo(IndexMetadata.State.CLOSED);
        assertThat(closed.shards("uuid-films")).isEqualTo(state.shards("uuid-films"));
        assertThat(IndexChanges.changeState(closed, change(IndexMetadata.State.CLOSED))
                        .records())
                .isEmpty();
        assertThat(apply(closed, IndexChanges.changeState(closed, change(IndexMetadata.State.OPEN)))
                        .indexByUuid("uuid-films"))
                .isEqualTo(state.indexByUuid("uuid-films"));
    }

    private static ChangeIndexStateCommand change(IndexMetadata.State to) {
        return ChangeIndexStateCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .setState(to)
                .build();
    }

    @Test
    void newReplicasAreUnassigned() {
        ClusterState more = settings("index.number_of_replicas", "2");
        assertThat(more.shards("uuid-films")).hasSize(3);
        assertThat(more.indexByUuid("uuid-films").orElseThrow().getNumberOfReplicas())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1, 0-1, 0", "2, 0-1, 1", "5, 0-1, 1", "5, 0-all, 4", "1, 2-3, 2", "3, false, 1"})
    void expandsReplicasWithTheNumberOfDataNodes(int nodes, String bounds, int expected) {
        ClusterState grown = settings("index.auto_expand_replicas", bounds);
        for (int node = 0; node < nodes; node++) {
            Node joined = Node.newBuilder()
                    .setId("node-" + node)
                    .addRoles(NodeRole.DATA)
                    .build();
            grown = apply(grown, Membership.joined(grown, joined, 1));
        }
        grown = apply(grown, IndexChanges.autoExpandReplicas(grown, 1));

        assertThat(grown.indexByUuid("uuid-films").orElseThrow().getNumberOfReplicas())
                .isEqualTo(expected);
        assertThat(IndexChanges.autoExpandReplicas(grown, 1).records()).isEmpty();
    }

    @Test
    void appliesAliasActionsTogetherOrNotAtAll() {
        UpdateAliasesCommand both = UpdateAliasesCommand.newBuilder()
                .addActions(add("movies"))
                .addActions(UpdateAliasesCommand.Action.newBuilder()
                        .setType(UpdateAliasesCommand.Action.Type.REMOVE)
                        .setIndexUuid("uuid-films")
                        .setAlias("gone")
                        .setMustExist(true))
                .build();
        assertThatThrownBy(() -> AliasChanges.update(state, both)).hasMessage("aliases [gone] missing");
        ClusterState named = apply(
                state,
                AliasChanges.update(
                        state,
                        UpdateAliasesCommand.newBuilder()
                                .addActions(add("movies"))
                                .build()));
        assertThat(named.indexByUuid("uuid-films").orElseThrow().getAliasesMap())
                .containsKey("movies");
        assertThatThrownBy(() -> create(named, "movies")).hasMessageContaining("already exists as alias");
    }

    private static UpdateAliasesCommand.Action add(String alias) {
        return UpdateAliasesCommand.Action.newBuilder()
                .setType(UpdateAliasesCommand.Action.Type.ADD)
                .setIndexUuid("uuid-films")
                .setAlias(alias)
                .setMetadata(AliasMetadata.getDefaultInstance())
                .build();
    }

    private ClusterState settings(String name, String value) {
        UpdateIndexSettingsCommand command = UpdateIndexSettingsCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .putSettings(name, value)
                .build();
        return apply(state, IndexChanges.updateSettings(state, command, 1));
    }

    private static PutMappingCommand mapping(boolean inferred, FieldMapping... fields) {
        return PutMappingCommand.newBuilder()
                .addIndexUuids("uuid-films")
                .setMapping(IndexMapping.newBuilder().addAllProperties(List.of(fields)))
                .setDynamic(inferred)
                .build();
    }

    private static FieldMapping field(String name, FieldType type) {
        return FieldMapping.newBuilder().setName(name).setType(type).build();
    }

    private static ClusterState create(ClusterState state, String name) {
        return apply(
                state,
                IndexCreation.create(
                        state, CreateIndexCommand.newBuilder().setName(name).build(), "uuid-" + name, 1));
    }

    private static ClusterState apply(ClusterState state, Decision decision) {
        return ClusterStateBuilder.apply(
                state,
                RecordBatch.newBuilder().addAllRecords(decision.records()).build(),
                1);
    }
}
