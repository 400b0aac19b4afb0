package io.diagon.coordinator.api.lifecycle;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.index.CreateIndexParser;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.PolicySettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the steps of index policies in hidden indices, which have the names of OpenSearch's. Thread-safe. */
public final class PolicyHistory {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyHistory.class);
    private static final String PREFIX = ".opendistro-ism-managed-index-history-";
    private static final String ALIAS = PREFIX + "write";

    /** A policy waits for its history, so the time is short. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final IndexAction.Clients cluster;
    private final BulkExecutor writes;

    public PolicyHistory(IndexAction.Clients cluster, BulkExecutor writes) {
        this.cluster = cluster;
        this.writes = writes;
    }

    /** Does nothing unless the history is enabled. A failure is logged, and does not stop the policy. */
    void add(IndexMetadata index, ManagedIndex step) {
        if (!PolicySettings.HISTORY.in(cluster.commands().state().settings())) {
            return;
        }
        byte[] source = RawJson.bytes(json -> {
            json.writeStartObject().writeObjectPropertyStart("managed_index_meta_data");
            PolicyProgress.write(index, step, json);
            json.writeNumberProperty("history_timestamp", cluster.clock().millis())
                    .writeEndObject()
                    .writeEndObject();
        });
        WriteOperation operation = WriteOperation.newBuilder()
                .setType(WriteOperation.Type.INDEX)
                .setId(UUID.randomUUID().toString())
                .setSource(ByteString.copyFrom(source))
                .build();
        try {
            createIfMissing();
            writes.writeOwn(new BulkExecutor.BulkItem(ALIAS, operation, true, null, null), TIMEOUT, 1);
        } catch (SearchException failure) {
            LOG.warn("the history of policies lacks a step of [{}]: {}", index.getName(), failure.getMessage());
        }
    }

    private synchronized void createIfMissing() {
        ClusterState state = cluster.commands().state();
        if (state.writeIndex(ALIAS).isEmpty()) {
            AliasMetadata alias = AliasMetadata.newBuilder()
                    .setIsWriteIndex(true)
                    .setIsHidden(true)
                    .build();
            cluster.commands()
                    .create(
                            CreateIndexParser.parse(newName(), definition(state.settings()))
                                    .putAliases(ALIAS, alias)
                                    .build(),
                            1,
                            TIMEOUT,
                            TIMEOUT);
        }
    }

    private String newName() {
        return PREFIX + cluster.clock().millis();
    }

    private static Json definition(Map<String, String> settings) {
        int shards = PolicySettings.HISTORY_SHARDS.in(settings);
        int replicas = PolicySettings.HISTORY_REPLICAS.in(settings);
        String text = """
            {"settings": {"hidden": true, "number_of_shards": %s, "auto_expand_replicas": "0-%s"},
             "mappings": {"date_detection": false, "dynamic_templates": [
               {"times": {"match_pattern": "regex", "match": ".*_(time|timestamp|date)", "mapping": {"type": "date"}}},
               {"ids": {"match": "index_uuid", "mapping": {"type": "keyword"}}},
               {"actions": {"path_match": "*.action.name", "mapping": {"type": "keyword"}}},
               {"messages": {"match": "message", "mapping": {"type": "text"}}},
               {"names": {"match_mapping_type": "string",
                          "mapping": {"type": "text", "fields": {"raw": {"type": "keyword"}}}}}]}}
            """.formatted(shards, replicas);
        return Json.parseDefinition(ByteString.copyFromUtf8(text));
    }

    /** Deletes the indices whose rollover is older than the retention, and rolls the newest one over if it is due. */
    void maintain() {
        ClusterState state = cluster.commands().state();
        Map<String, String> settings = state.settings();
        IndexMetadata newest = state.writeIndex(ALIAS).orElse(null);
        if (newest == null) {
            return;
        }
        long oldest = cluster.clock().millis()
                - PolicySettings.HISTORY_RETENTION.in(settings).toMillis();
        for (IndexMetadata index : state.indices().values()) {
            if (index.getName().startsWith(PREFIX)
                    && index.containsAliases(ALIAS)
                    && !index.equals(newest)
                    && index.getRolloverMillisOrDefault(ALIAS, Long.MAX_VALUE) < oldest) {
                cluster.commands().delete(List.of(index), TIMEOUT);
            }
        }
        IndexCondition old = new IndexCondition(
                IndexCondition.Measure.INDEX_AGE,
                PolicySettings.HISTORY_MAX_AGE.in(settings).toMillis(),
                "old");
        IndexCondition full = new IndexCondition(
                IndexCondition.Measure.DOCUMENTS, PolicySettings.HISTORY_MAX_DOCS.in(settings), "full");
        Rollovers.Plan plan = cluster.rollovers()
                .plan(
                        ALIAS,
                        newName(),
                        List.of(old, full, IndexCondition.NOT_EMPTY),
                        definition(settings),
                        Access.UNRESTRICTED);
        if (Stream.of(old, full).anyMatch(limit -> plan.meetsAll(List.of(limit, IndexCondition.NOT_EMPTY)))) {
            cluster.commands().execute(ClusterCommand.newBuilder().setRollover(plan.command()), TIMEOUT);
        }
    }
}
