package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.api.lifecycle.IndexCondition.Measure;
import io.diagon.coordinator.api.snapshot.SnapshotCommands;
import io.diagon.coordinator.api.snapshot.SnapshotOptions;
import io.diagon.coordinator.api.transforms.PolicyTransforms;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.AliasJson;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RolloverCommand;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.shard.ForceMergeRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.PolicySettings;
import io.diagon.settings.ValueType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The actions of index policies. The file has over 400 lines, because it keeps each action beside its permissions. */
final class IndexActions {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration MERGE_TIMEOUT = Duration.ofHours(12);
    private static final DateTimeFormatter SNAPSHOT_TIME =
            DateTimeFormatter.ofPattern("uuuu.MM.dd-HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Map<String, Measure> ROLLOVER_CONDITIONS = Map.of(
            "min_index_age",
            Measure.INDEX_AGE,
            "min_doc_count",
            Measure.DOCUMENTS,
            "min_size",
            Measure.SIZE,
            "min_primary_shard_size",
            Measure.PRIMARY_SHARD_SIZE);

    private IndexActions() {}

    static IndexAction parse(String name, Json options) {
        return switch (name) {
            case "rollover" -> rollover(options);
            case "read_only", "read_write" ->
                only(
                        options,
                        settings(Map.of(IndexSettings.WRITE_BLOCK.name(), Boolean.toString(name.equals("read_only")))));
            case "remote_store" -> only(options, remoteStore(options), "repository", "data_locality");
            case "replica_count" -> setting(IndexSettings.REPLICAS.name(), options, "number_of_replicas");
            case "index_priority" -> setting(IndexSettings.PRIORITY.name(), options, "priority");
            case "force_merge" ->
                only(
                        options,
                        forceMerge(ValueType.integer(1)
                                .parse(options.required("max_num_segments").asText(), "max_num_segments")),
                        "max_num_segments");
            case "allocation" -> only(options, allocation(options), "require", "include", "exclude", "wait_for");
            case "snapshot" ->
                only(
                        options,
                        snapshot(
                                options.required("repository").asText(),
                                options.required("snapshot").asText()),
                        "repository",
                        "snapshot");
            case "alias" -> only(options, aliases(options.required("actions")), "actions");
            case "open", "close" ->
                only(options, (index, cluster) -> {
                    cluster.commands()
                            .changeState(
                                    List.of(index),
                                    name.equals("open") ? IndexMetadata.State.OPEN : IndexMetadata.State.CLOSED,
                                    TIMEOUT);
                    return true;
                });
            case "notification" -> notification(JobNotice.parse(options));
            case "rollup", "transform" -> only(options, summary(name, options.required("ism_" + name)), "ism_" + name);
            case "delete" -> only(options, IndexActions::delete);
            default -> throw options.error(ErrorCode.UNSUPPORTED_OPERATION, "action is not supported [" + name + "]");
        };
    }

    /** Requires the permissions that the same request of the REST API would need. */
    static void authorize(String name, Json options, IndexMetadata index, Access access) {
        switch (name) {
            case "rollover" -> {
                access.require(Action.ROLLOVER, index);
                Rollovers.successor(index)
                        .map(successor ->
                                IndexMetadata.newBuilder().setName(successor).build())
                        .ifPresent(next -> {
                            access.require(Action.ROLLOVER, next);
                            if (!index.hasBacking()) {
                                access.require(Action.CREATE_INDEX, next);
                                if (options.flag("copy_alias", false)) {
                                    index.getAliasesMap().keySet().forEach(alias -> access.checkAlias(alias, next));
                                }
                            }
                        });
            }
            case "read_only", "read_write", "replica_count", "index_priority", "allocation" ->
                access.require(Action.PUT_SETTINGS, index);
            case "force_merge" -> {
                access.require(Action.PUT_SETTINGS, index);
                access.require(Action.FORCE_MERGE, index);
            }
            case "snapshot" -> access.require(Action.CREATE_SNAPSHOT);
            case "remote_store" -> {
                access.require(Action.PUT_SETTINGS, index);
                access.require(Action.CREATE_SNAPSHOT);
            }
            case "alias" -> {
                access.require(Action.CHANGE_ALIASES, index);
                aliasChanges(options.required("actions"))
                        .forEach(change -> access.checkAlias(change.getAlias(), index));
            }
            case "notification" -> {} // the author of the policy has chosen the receiver
            case "rollup", "transform" -> PolicyTransforms.authorize(access);
            case "open" -> access.require(Action.OPEN_INDEX, index);
            case "close" -> access.require(Action.CLOSE_INDEX, index);
            case "delete" -> access.require(Action.DELETE_INDEX, index);
            default -> throw new IllegalStateException("no permission is known for the action [" + name + "]");
        }
    }

    private static IndexAction only(Json options, IndexAction action, String... members) {
        options.allowOnly("action", members);
        return action;
    }

    /** The masters refuse it if a user has removed or changed the policy, and this coordinator has not seen that. */
    private static boolean delete(IndexMetadata index, IndexAction.Clients cluster) {
        ClusterState state = cluster.commands().state();
        IndexBlocks.check(state, index, IndexBlocks.Level.DELETE);
        DeleteIndexCommand.Builder command = DeleteIndexCommand.newBuilder().addIndexUuids(index.getUuid());
        if (state.featureLevel() >= FeatureLevels.VERSION_1_1) {
            command.setManagedRevision(index.getManaged().getRevision());
        }
        cluster.commands().execute(ClusterCommand.newBuilder().setDeleteIndex(command), TIMEOUT);
        return true;
    }

    /** The index waits until the receiver has accepted the message, as in OpenSearch. */
    private static IndexAction notification(JobNotice notice) {
        return (index, cluster) -> {
            Delivery message = PolicyProgress.tell(
                    notice, index, index.getManaged(), cluster.commands().state());
            try {
                cluster.notifier().send(message.getChannel(), message.getNotification(), message.getKey());
            } catch (SearchException failure) {
                throw failed(failure.toFailure().getReason()); // so the limits of [retry] apply
            }
            return true;
        };
    }

    private static IndexAction summary(String kind, Json options) {
        PolicyTransforms.check(kind, options);
        return (index, cluster) -> {
            cluster.transforms().run(kind, options, index);
            return true;
        };
    }

    /** Sets a setting to the only member of the options. */
    private static IndexAction setting(String name, Json options, String member) {
        String value = options.required(member).asText();
        return only(options, settings(Map.of(name, value)), member);
    }

    private static IndexAction settings(Map<String, String> settings) {
        IndexSettingRules.checkNew(settings);
        return (index, cluster) -> {
            cluster.commands().as(Access.UNRESTRICTED).putSettings(List.of(index), settings, TIMEOUT);
            return true;
        };
    }

    /** It is done when every shard has a recorded manifest. */
    private static IndexAction remoteStore(Json options) {
        IndexAction move = settings(Map.of(
                IndexSettings.REPOSITORY.name(),
                options.required("repository").asText(),
                IndexSettings.DATA_LOCALITY.name(),
                options.textOr("data_locality", "partial")));
        return (index, cluster) -> move.run(index, cluster) && index.getUploadsCount() == index.getNumberOfShards();
    }

    /** A rollover is due if all conditions of one of these groups are met. */
    private static List<List<IndexCondition>> rolloverConditions(Json options) {
        List<IndexCondition> single = IndexCondition.parse(
                options.with("copy_alias", null)
                        .with("prevent_empty_rollover", null)
                        .with("any_of", null),
                ROLLOVER_CONDITIONS);
        if (!options.members().containsKey("any_of")) {
            return single.isEmpty()
                    ? List.of(List.of())
                    : single.stream().map(List::of).toList();
        }
        List<List<IndexCondition>> groups = options.required("any_of").asList().stream()
                .map(group -> IndexCondition.parse(group, ROLLOVER_CONDITIONS))
                .toList();
        if (!single.isEmpty() || groups.isEmpty() || groups.stream().anyMatch(List::isEmpty)) {
            throw options.invalid("[any_of] needs groups with conditions, and allows no condition beside it");
        }
        return groups;
    }

    private static IndexAction rollover(Json options) {
        List<List<IndexCondition>> groups = rolloverConditions(options);
        boolean needsDocuments = options.members().containsKey("prevent_empty_rollover")
                && options.required("prevent_empty_rollover").asBoolean();
        List<IndexCondition> required = needsDocuments ? List.of(IndexCondition.NOT_EMPTY) : List.of();
        List<IndexCondition> conditions = Stream.concat(
                        required.stream(), groups.stream().flatMap(List::stream))
                .toList();
        boolean copiesAliases = options.flag("copy_alias", false);
        return (index, cluster) -> {
            String target = index.hasBacking()
                    ? index.getBacking().getDataStream()
                    : PolicySettings.ROLLOVER_ALIAS.in(index.getSettingsMap());
            if (PolicySettings.ROLLOVER_SKIP.in(index.getSettingsMap()) || index.containsRolloverMillis(target)) {
                return true;
            }
            if (target.isEmpty()) {
                throw failed("Missing rollover_alias index setting [index=" + index.getName() + "]");
            }
            // The errors of a plan would tell about the aliases of others.
            Rollovers.Plan plan = !index.hasBacking() && !index.containsAliases(target)
                    ? null
                    : cluster.rollovers().plan(target, "", conditions, Json.EMPTY_OBJECT, Access.UNRESTRICTED);
            if (plan == null || !plan.oldIndex().getName().equals(index.getName())) {
                throw failed("Missing alias or not the write index when rollover [index=" + index.getName() + "]");
            }
            boolean isDue = plan.meetsAll(required) && groups.stream().anyMatch(plan::meetsAll);
            if (isDue) {
                RolloverCommand.Builder command = plan.command().toBuilder();
                if (copiesAliases && !index.hasBacking()) {
                    index.getAliasesMap()
                            .forEach((alias, metadata) -> command.getIndexBuilder()
                                    .putAliases(
                                            alias,
                                            metadata.toBuilder()
                                                    .clearIsWriteIndex()
                                                    .build()));
                }
                cluster.commands().execute(ClusterCommand.newBuilder().setRollover(command), TIMEOUT);
            }
            return isDue;
        };
    }

    /** Blocks writes first, as OpenSearch does. */
    private static IndexAction forceMerge(int segments) {
        IndexAction readOnly = settings(Map.of(IndexSettings.WRITE_BLOCK.name(), "true"));
        return (index, cluster) -> {
            readOnly.run(index, cluster);
            ShardBroadcast.Result result = cluster.broadcast()
                    .run(
                            cluster.commands().state(),
                            List.of(index),
                            ShardBroadcast.Copies.ACTIVE,
                            shards -> ForceMergeRequest.newBuilder()
                                    .addAllShards(shards)
                                    .setMaxNumSegments(segments)
                                    .build(),
                            ShardAdminServiceGrpc.getForceMergeMethod(),
                            MERGE_TIMEOUT);
            if (!result.failures().isEmpty()) {
                throw new SearchException(result.failures().getFirst().failure());
            }
            return result.successful() >= index.getNumberOfShards();
        };
    }

    private static IndexAction allocation(Json options) {
        Map<String, String> filters = new HashMap<>();
        for (String kind : List.of("require", "include", "exclude")) {
            options.find(kind)
                    .ifPresent(attributes -> attributes
                            .members()
                            .forEach((attribute, value) ->
                                    filters.put("index.routing.allocation." + kind + "." + attribute, value.asText())));
        }
        if (filters.isEmpty()) {
            throw options.invalid("At least one allocation parameter need to be specified.");
        }
        var _ = options.flag("wait_for", false); // OpenSearch only stores it, too
        return settings(filters);
    }

    /** The name follows from the start of the attempt, so a repetition finds the snapshot. */
    private static IndexAction snapshot(String repository, String prefix) {
        UnaryOperator<String> forIndex = index -> prefix.replace("{{ctx.index}}", index);
        SnapshotCommands.checkName(repository, forIndex.apply("index"));
        return (index, cluster) -> {
            long start = Math.max(
                    index.getManaged().getActionMillis(), index.getManaged().getRetryMillis());
            String name = forIndex.apply(index.getName()) + "-" + SNAPSHOT_TIME.format(Instant.ofEpochMilli(start))
                    + "-" + Integer.toHexString(index.getName().hashCode());
            if (cluster.repositories().headers(repository, List.of(name), true).isEmpty()) {
                SnapshotOptions options = new SnapshotOptions(
                        index.getName(),
                        new IndexOptions(false, false, true, true, true),
                        false,
                        false,
                        false,
                        null,
                        true);
                cluster.snapshots()
                        .await(cluster.snapshots()
                                .create(
                                        repository,
                                        name,
                                        options,
                                        cluster.commands().state(),
                                        TIMEOUT));
            }
            Snapshot snapshot = cluster.repositories().snapshots(repository, List.of(name), false).stream()
                    .findFirst()
                    .orElseThrow(() -> Snapshots.missing(repository, name));
            // The names of two indices may have the same hash.
            boolean hasIndex = snapshot.getIndicesList().stream()
                    .anyMatch(each -> each.getUuid().equals(index.getUuid()));
            if (snapshot.getState() != Snapshot.State.IN_PROGRESS
                    && (snapshot.getState() != Snapshot.State.SUCCESS || !hasIndex)) {
                throw failed("snapshot does not have the whole index [" + name + "]");
            }
            return snapshot.getState() == Snapshot.State.SUCCESS;
        };
    }

    static List<UpdateAliasesCommand.Action> aliasChanges(Json actions) {
        List<UpdateAliasesCommand.Action> changes = new ArrayList<>();
        for (Json action : actions.asList()) {
            action.allowOnly("alias action", "add", "remove");
            action.members().forEach((type, body) -> {
                Json names = body.find("alias").orElseGet(() -> body.required("aliases"));
                // All names share one definition.
                UpdateAliasesCommand.Action.Builder change = UpdateAliasesCommand.Action.newBuilder()
                        .setType(
                                type.equals("add")
                                        ? UpdateAliasesCommand.Action.Type.ADD
                                        : UpdateAliasesCommand.Action.Type.REMOVE)
                        .setMetadata(AliasJson.parse(body.without(List.of("alias", "aliases"))));
                names.asTexts()
                        .forEach(alias -> changes.add(change.setAlias(alias).build()));
            });
        }
        return changes;
    }

    private static IndexAction aliases(Json actions) {
        List<UpdateAliasesCommand.Action> changes = aliasChanges(actions);
        IdentityHashMap<AliasMetadata, String> added = new IdentityHashMap<>();
        changes.stream()
                .filter(change -> change.getType() == UpdateAliasesCommand.Action.Type.ADD)
                .forEach(change -> added.putIfAbsent(change.getMetadata(), change.getAlias()));
        return (index, cluster) -> {
            added.forEach((metadata, alias) -> AliasJson.checkFilter(alias, metadata, index.getMapping()));
            cluster.commands()
                    .updateAliases(
                            changes.stream()
                                    .map(change -> change.toBuilder()
                                            .setIndexUuid(index.getUuid())
                                            .build())
                                    .toList(),
                            TIMEOUT);
            return true;
        };
    }

    private static SearchException failed(String reason) {
        return new SearchException(ErrorCode.ILLEGAL_INDEX_STATE, reason);
    }
}
