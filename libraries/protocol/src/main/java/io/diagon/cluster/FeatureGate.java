package io.diagon.cluster;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.Map;

/**
 * Keeps new fields out of requests and Raft records while older nodes may be in the cluster. Protobuf lets such a node
 * ignore an unknown field, and its answer would be wrong. Immutable.
 *
 * @param levels the first feature level of each field, value of an enum and method that is newer than version 1.0, by
 *     its full name
 */
public record FeatureGate(Map<String, Integer> levels) {
    /**
     * {@code ProtocolCompatibilityTest} fails until every new method, and every addition to a released type, is here.
     */
    public static final FeatureGate PROTOCOL = new FeatureGate(Map.ofEntries(
            // They never leave the process of a data node.
            Map.entry("diagon.v1.ShardConfig.lost_segments", 1),
            Map.entry("diagon.v1.ShardConfig.owner", 1),
            Map.entry("diagon.v1.ViewFile.live_file", 1),
            Map.entry("diagon.v1.WriteBatch.gc_deletes_millis", 1),
            Map.entry("diagon.v1.WriteBatch.feature_level", 1),
            Map.entry("diagon.v1.WriteBatch.max_millis", 1),
            // Only SQL and PPL send these, and both are part of 1.0.0. An older data node refuses all but the last.
            Map.entry("diagon.v1.Query.computed", 1),
            Map.entry("diagon.v1.Query.doc_range", 1),
            Map.entry("diagon.v1.SortField.computed", 1),
            Map.entry("diagon.v1.Aggregation.table", 1),
            Map.entry("diagon.v1.PartialAggregation.table", 1),
            Map.entry("diagon.v1.ShardSearchRequest.complete_fields", 1),
            // Sorted groups, and the first rows of each. An older coordinator ignores the last three.
            Map.entry("diagon.v1.Query.doc_list", 2),
            Map.entry("diagon.v1.TableAggregation.is_sorted", 2),
            Map.entry("diagon.v1.TableAggregation.group_partition", 2),
            Map.entry("diagon.v1.TableAggregation.Measure.Function.FIRST", 2),
            Map.entry("diagon.v1.TableAggregation.Measure.order", 2),
            Map.entry("diagon.v1.TableAggregation.Measure.rows", 2),
            Map.entry("diagon.v1.TableAggregation.Measure.as_hashes", 2),
            Map.entry("diagon.v1.TableAggregation.Measure.hash_filter", 2),
            Map.entry("diagon.v1.ShardTables.groups", 1),
            Map.entry("diagon.v1.ShardTables.unique_measures", 1),
            Map.entry("diagon.v1.ShardTables.shard", 1),
            // An older data node counts these readers as scrolls.
            Map.entry("diagon.v1.OpenReadersRequest.ends_with_request", 1),
            // An older master ignores them.
            Map.entry("diagon.v1.RegisterRequest.position", 1),
            Map.entry("diagon.v1.HeartbeatRequest.position", 1),
            Map.entry("diagon.v1.HeartbeatRequest.old_definition_bytes", 1),
            Map.entry("diagon.v1.Node.native_memory_bytes", 1),
            Map.entry("diagon.v1.WatchStateRequest.position", 1),
            // Incarnations, and the owners of repositories.
            Map.entry("diagon.v1.ClusterStateMessage.lineage", 2),
            Map.entry("diagon.v1.ClusterRecord.election_millis", 2),
            Map.entry("diagon.v1.ClusterRecord.adoption_begun", 2),
            Map.entry("diagon.v1.ClusterNamed.ancestors", 2),
            Map.entry("diagon.v1.ClusterCommand.advance_index", 2),
            Map.entry("diagon.v1.ClusterCommand.delete_uploads", 2),
            Map.entry("diagon.v1.SnapshotState.tombstones", 2),
            Map.entry("diagon.v1.SnapshotState.inherited_from", 2),
            Map.entry("diagon.v1.SnapshotState.used_locations", 2),
            Map.entry("diagon.v1.RepositoryOperation.scan", 2),
            Map.entry("diagon.v1.RepositoryOperation.take_over", 2),
            Map.entry("diagon.v1.OperationResult.waiting_blobs", 2),
            Map.entry("diagon.v1.OperationResult.unknown_blobs", 2),
            Map.entry("diagon.v1.OperationResult.stored_tombstones", 2),
            Map.entry("diagon.v1.RepositoryService.GetOwner", 2),
            Map.entry("diagon.v1.RepositoryService.FindSnapshots", 2),
            Map.entry("diagon.v1.RepositoryService.FindUploadedIndices", 2),
            Map.entry("diagon.v1.RepositoryService.ReloadCredentials", 2),
            Map.entry("diagon.v1.SalvageRecord.committed", 2),
            Map.entry("diagon.v1.SnapshotCreation.archive", 2),
            Map.entry("diagon.v1.SnapshotMetadata.feature_level", 2),
            Map.entry("diagon.v1.ShardManifest.feature_level", 2),

            // An older coordinator ignores them.
            Map.entry("diagon.v1.ShardsResponse.ShardResult.in_sync", 1),
            Map.entry("diagon.v1.ShardRecovery.restored_from", 1),
            Map.entry("diagon.v1.DanglingIndicesResponse.Index.feature_level", 1),
            Map.entry("diagon.v1.ValueFormat.is_base64", 1),
            Map.entry("diagon.v1.GetResponse.Document.fetched_fields", 1),
            Map.entry("diagon.v1.GetResponse.Document.ignored_fields", 1),
            Map.entry("diagon.v1.SearchBody.phase_took", 1),
            Map.entry("diagon.v1.SearchContext.total_hits", 1),
            Map.entry("diagon.v1.ExplainAllocationResponse.rebalancing_refused", 1),
            Map.entry("diagon.v1.ExplainAllocationResponse.weight_ranking", 1),
            Map.entry("diagon.v1.SearchGroupStats.query_current", 1),
            Map.entry("diagon.v1.SearchGroupStats.fetch", 1),
            Map.entry("diagon.v1.SearchGroupStats.suggest", 1),
            Map.entry("diagon.v1.JvmAndHost.home_path", 1),
            Map.entry("diagon.v1.JvmAndHost.log_path", 1),
            Map.entry("diagon.v1.ShardStats.metadata_bytes", 1),
            Map.entry("diagon.v1.EngineStats.query_cache", 1),
            Map.entry("diagon.v1.JvmAndHost.carriers", 1),
            Map.entry("diagon.v1.JvmAndHost.search_queue_capacity", 1),
            Map.entry("diagon.v1.JvmAndHost.write_queue_capacity", 1),
            Map.entry("diagon.v1.JvmAndHost.transport", 1),
            Map.entry("diagon.v1.JvmAndHost.file_cache", 1),
            Map.entry("diagon.v1.JvmAndHost.file_cache_limit_bytes", 1),
            Map.entry("diagon.v1.JvmAndHost.script_compilations", 1),
            Map.entry("diagon.v1.JvmAndHost.script_evictions", 1),
            // An older master creates the index without its history. `diagon migrate` notices that, and stops.
            Map.entry("diagon.v1.CreateIndexCommand.history", 1),
            Map.entry("diagon.v1.ShardUpload.check", 2),
            Map.entry("diagon.v1.UploadReports.Report.check", 2),
            Map.entry("diagon.v1.ReplicationService.ReadSegment", 2),
            Map.entry("diagon.v1.ReplicationService.VerifyCopy", 2),
            Map.entry("diagon.v1.ReplicationService.AwaitWrites", 2),
            // An older data node ignores them, and answers as it did before the upgrade.
            Map.entry("diagon.v1.ShardSearchRequest.alias_filter", 1),
            Map.entry("diagon.v1.GeoDistance.plane", 1),
            Map.entry("diagon.v1.Rewrite.is_blended", 1),
            Map.entry("diagon.v1.ExistsQuery.reads_fielddata", 1),
            Map.entry("diagon.v1.MoreLikeThisQuery.Document.stored_fields", 1),
            Map.entry("diagon.v1.NodeStatsRequest.with_replicas", 1),
            Map.entry("diagon.v1.NodeStats.replicas", 1),
            Map.entry("diagon.v1.NodeStatsRequest.only_workloads", 1),
            Map.entry("diagon.v1.NodeStats.workloads", 1),
            Map.entry("diagon.v1.NodeStatsRequest.user", 1),
            Map.entry("diagon.v1.OpenReadersRequest.user", 1),
            Map.entry("diagon.v1.ScrollPositionRequest.user", 1),
            Map.entry("diagon.v1.NodeAnalyzeRequest.user", 1),
            Map.entry("diagon.v1.ShardsRequest.user", 1),
            Map.entry("diagon.v1.ReadMetadataRequest.user", 1),
            Map.entry("diagon.v1.ForceMergeRequest.user", 1),
            Map.entry("diagon.v1.ListReadersRequest.with_segments", 1),
            Map.entry("diagon.v1.ListReadersRequest.user", 1),
            Map.entry("diagon.v1.ListReadersResponse.Reader.primary", 1),
            Map.entry("diagon.v1.ListReadersResponse.Reader.segments", 1),
            Map.entry("diagon.v1.NodeQueryRequest.source", 1),
            Map.entry("diagon.v1.NodeQueryRequest.is_alone", 1),
            Map.entry("diagon.v1.NodeGetRequest.is_alone", 1),
            Map.entry("diagon.v1.NodeBulkRequest.write_timeout_millis", 1),
            Map.entry("diagon.v1.ShardsRequest.keeps_request_cache", 1),
            Map.entry("diagon.v1.ShardsRequest.fielddata", 1),
            Map.entry("diagon.v1.ShardsRequest.keeps_query_cache", 1),
            Map.entry("diagon.v1.ShardConfig.caches_queries", 1),
            Map.entry("diagon.v1.HotThreadsRequest.type", 1),
            Map.entry("diagon.v1.NodeFetchRequest.stats_groups", 1),
            Map.entry("diagon.v1.WriteBatch.returns_definitions", 2),
            Map.entry("diagon.v1.SecurityResource.created_version", 2),
            Map.entry("diagon.v1.WriteOperation.definition", 2),
            Map.entry("diagon.v1.WriteResult.definition", 2),
            Map.entry("diagon.v1.ShardBulk.max_diff_bytes", 2),
            Map.entry("diagon.v1.ShardBulkResult.diffs", 2),
            Map.entry("diagon.v1.DeleteIndexCommand.managed_revision", 2),
            Map.entry("diagon.v1.ClusterStateMessage.resources", 2),
            Map.entry("diagon.v1.GlobalState.resources", 2),
            Map.entry("diagon.v1.ClusterCommand.put_resource", 2),
            Map.entry("diagon.v1.ClusterRecord.resource_put", 2),
            Map.entry("diagon.v1.ClusterCommand.owner", 2),
            Map.entry("diagon.v1.CheckDefinitionRequest.user", 2),
            Map.entry("diagon.v1.IndexMetadata.owner", 2),
            Map.entry("diagon.v1.IndexTemplate.owner", 2),
            Map.entry("diagon.v1.StoredCode.owner", 2),
            Map.entry("diagon.v1.Policy.owner", 2),
            Map.entry("diagon.v1.Resource.owner", 2),
            Map.entry("diagon.v1.FieldType.MURMUR3", 2),
            Map.entry("diagon.v1.GeoGrid.hexagons", 2),
            Map.entry("diagon.v1.PartialAggregation.is_unfinished", 2),
            Map.entry("diagon.v1.PartialAggregation.parts", 2),
            Map.entry("diagon.v1.NodeQueryRequest.may_combine", 2),
            Map.entry("diagon.v1.NodeResponse.is_combined", 2),
            Map.entry("diagon.v1.SearchContext.clusters", 2),
            Map.entry("diagon.v1.ReadRestriction.cluster", 2),
            Map.entry("diagon.v1.Step.Op.FROM_FLOAT", 2),
            Map.entry("diagon.v1.ShardSearchRequest.rules", 2),
            Map.entry("diagon.v1.FetchSpec.rules", 2),
            Map.entry("diagon.v1.SearchBody.continues_scroll", 2),
            Map.entry("diagon.v1.NodeQueryRequest.hit_window", 2),
            Map.entry("diagon.v1.ShardSearchRequest.sort_bound", 2),
            Map.entry("diagon.v1.NodeQueryRequest.continues_scroll", 2),
            Map.entry("diagon.v1.SchemaSettings.refuses_unmapped_fields", 2),
            Map.entry("diagon.v1.SchemaSettings.is_rollup", 2),
            Map.entry("diagon.v1.ShardResult.stable_operations", 2),
            Map.entry("diagon.v1.SearchContext.Reader.stable_operations", 2),
            Map.entry("diagon.v1.AwaitMappingsRequest.revisions", 2),
            // The retained log and the change feed.
            Map.entry("diagon.v1.LogRecord.millis", 2),
            Map.entry("diagon.v1.AppendOperations.retained", 2),
            Map.entry("diagon.v1.AppendOperations.missing_records", 2),
            Map.entry("diagon.v1.CopyProgress.missing_seq_no", 2),
            Map.entry("diagon.v1.IndexMetadata.replacements", 2),
            Map.entry("diagon.v1.IndexMetadata.epoch", 2),
            Map.entry("diagon.v1.IndexMetadata.restore_point", 2),
            Map.entry("diagon.v1.ShardWriteService.ReadChanges", 2),
            Map.entry("diagon.v1.ShardWriteService.AwaitChanges", 2),
            // Rebuilds.
            Map.entry("diagon.v1.ShardWriteService.CountShards", 2),
            Map.entry("diagon.v1.ClusterCommand.start_rebuild", 2),
            Map.entry("diagon.v1.ClusterCommand.report_rebuild", 2),
            Map.entry("diagon.v1.Split.rebuild", 2),
            Map.entry("diagon.v1.VersionType.FORCED", 2),
            Map.entry("diagon.v1.WriteOperation.rebuild_run", 2),
            Map.entry("diagon.v1.GetRequest.tombstones", 2),
            // They never leave the process of a data node.
            Map.entry("diagon.v1.TextRequest.hexagons", 2),
            Map.entry("diagon.v1.TextResponse.hexagons", 2),
            Map.entry("diagon.v1.Step.Op.LOWEST", 2),
            Map.entry("diagon.v1.Step.Op.FUNCTION", 2),
            Map.entry("diagon.v1.Step.function", 2),
            Map.entry("diagon.v1.Step.term", 2),
            // An older coordinator ignores them.
            Map.entry("diagon.v1.ShardStats.throttled_writes", 1),
            Map.entry("diagon.v1.ShardStats.throttle_nanos", 1)));

    /**
     * Reads the message only while an upgrade is unfinished.
     *
     * @param level of the cluster
     * @throws SearchException UNSUPPORTED_OPERATION if the message uses something of a higher level
     */
    public void check(Message message, int level) {
        if (level < FeatureLevels.NEWEST) {
            checkValue(message, Math.max(level, FeatureLevels.OLDEST));
        }
    }

    void checkValue(Object value, int level) {
        switch (value) {
            case Message message ->
                message.getAllFields().forEach((field, member) -> {
                    checkName(field.getFullName(), level);
                    checkValue(member, level);
                });
            case List<?> elements -> elements.forEach(element -> checkValue(element, level));
            case EnumValueDescriptor constant -> checkName(constant.getFullName(), level);
            default -> {}
        }
    }

    private void checkName(String name, int level) {
        FeatureLevels.requireReached(level, levels.getOrDefault(name, 0), name);
    }
}
