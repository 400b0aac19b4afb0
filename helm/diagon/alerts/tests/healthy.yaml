# No alert fires for a healthy cluster under load in eight hours.
rule_files: [../recording.yaml, ../cluster.yaml, ../masters.yaml, ../requests.yaml, ../data-nodes.yaml, ../object-storage.yaml, ../targets.yaml]
evaluation_interval: 1m
tests:
  - name: healthy
    interval: 1m
    input_series:
      - series: 'diagon_repository_sweep_failures_total{cluster="good", namespace="search", node="data-0"}'
        values: '0x480'
      - series: 'diagon_scrub_damaged_copies{cluster="good", namespace="search", node="data-0"}'
        values: '0x480'
      - series: 'diagon_upload_lag_seconds{cluster="good", namespace="search", node="data-0"}'
        values: '300x480'
      - series: 'diagon_repository_failures_total{cluster="good", namespace="search", node="data-0"}'
        values: '0x480'
      - series: 'diagon_certificate_expiry_timestamp_seconds{cluster="good", namespace="search", node="master-0", certificate="transport"}'
        values: '71280000x480'
      - series: 'diagon_snapshot_policy_age_seconds{cluster="good", namespace="search", node="coordinator-0", policy="backup"}'
        values: '0+60x480'
      - series: 'diagon_cluster_status{cluster="good", namespace="search", node="master-0"}'
        values: '0x480'
      - series: 'diagon_cluster_shards_under_replicated{cluster="good", namespace="search", node="master-0"}'
        values: '0x480'
      - series: 'diagon_cluster_shards_at_risk{cluster="good", namespace="search", node="master-0"}'
        values: '0x480'
      - series: 'diagon_cluster_nodes{cluster="good", namespace="search", node="master-0", role="data-node"}'
        values: '3x480'
      - series: 'diagon_cluster_nodes{cluster="good", namespace="search", node="master-0", role="coordinator"}'
        values: '3x480'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="data-0", role="data-node", version="1.0.0"}'
        values: '1x480'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="master-0", role="master", version="1.0.0"}'
        values: '1x480'
      - series: 'diagon_config_hash_info{cluster="good", namespace="search", hash="a1", node="data-0", role="data-node"}'
        values: '1x480'
      - series: 'diagon_config_hash_info{cluster="good", namespace="search", hash="b2", node="master-0", role="master"}'
        values: '1x480'
      - series: 'diagon_raft_leader{cluster="good", namespace="search", node="master-0"}'
        values: '0x480'
      - series: 'diagon_raft_leader{cluster="good", namespace="search", node="master-1"}'
        values: '1x480'
      - series: 'diagon_raft_leader_changes_total{cluster="good", namespace="search", node="master-0"}'
        values: '1x480'
      - series: 'diagon_raft_peers_alive{cluster="good", namespace="search", node="master-0"}'
        values: '3x480'
      - series: 'diagon_raft_peers{cluster="good", namespace="search", node="master-0"}'
        values: '3x480'
      - series: 'diagon_cluster_commands_pending{cluster="good", namespace="search", node="master-0"}'
        values: '3x480'
      - series: 'diagon_discovery_age_seconds{cluster="good", namespace="search", node="coordinator-0"}'
        values: '8x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="search", node="coordinator-0", status="2xx"}'
        values: '0+98x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="search", node="coordinator-0", status="5xx"}'
        values: '0x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="search", node="coordinator-0", status="429"}'
        values: '0x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="bulk", node="coordinator-0", status="2xx"}'
        values: '0+98x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="bulk", node="coordinator-0", status="5xx"}'
        values: '0x480'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", api="bulk", node="coordinator-0", status="429"}'
        values: '0x480'
      - series: 'diagon_search_partial_total{cluster="good", namespace="search", node="coordinator-0"}'
        values: '0x480'
      - series: 'diagon_search_phase_seconds_count{cluster="good", namespace="search", node="coordinator-0", phase="total"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="search", le="1.0", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="search", le="5.0", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="search", le="+Inf", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="bulk", le="5.0", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="bulk", le="30.0", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", api="bulk", le="+Inf", node="coordinator-0", status="2xx"}'
        values: '0+100x480'
      - series: 'diagon_breaker_state{cluster="good", namespace="search", data_node="data-1", node="coordinator-0"}'
        values: '0x480'
      - series: 'diagon_disk_free_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '300000000000x480'
      - series: 'diagon_disk_total_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '1000000000000x480'
      - series: 'diagon_node_disk_watermark{cluster="good", namespace="search", data_node="data-0", node="master-0"}'
        values: '0x480'
      - series: 'jvm_memory_usage_after_gc{cluster="good", namespace="search", area="heap", job="diagon-data-node", node="data-0", pool="long-lived"}'
        values: '0.5x480'
      - series: 'diagon_engine_memory_bytes{cluster="good", namespace="search", category="requests", node="data-0"}'
        values: '10x480'
      - series: 'diagon_engine_memory_bytes{cluster="good", namespace="search", category="ordinals", node="data-0"}'
        values: '10x480'
      - series: 'diagon_engine_memory_limit_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '100x480'
      - series: 'diagon_container_memory_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '80x480'
      - series: 'diagon_container_memory_limit_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '100x480'
      - series: 'diagon_process_memory_maps{cluster="good", namespace="search", node="data-0"}'
        values: '600x480'
      - series: 'diagon_process_memory_maps_limit{cluster="good", namespace="search", node="data-0"}'
        values: '65530x480'
      - series: 'diagon_recovery_oldest_seconds{cluster="good", namespace="search", node="data-0"}'
        values: '0x480'
      - series: 'diagon_recovery_bytes_total{cluster="good", namespace="search", node="data-0"}'
        values: '0+1000x480'
      - series: 'diagon_translog_uncommitted_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '1000000x480'
      - series: 'diagon_shards{cluster="good", namespace="search", node="data-0", role="primary", state="started"}'
        values: '10x480'
      - series: 'diagon_shards{cluster="good", namespace="search", node="data-0", role="primary", state="failed"}'
        values: '0x480'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", le="0.1", node="data-0"}'
        values: '0+100x480'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", le="0.2", node="data-0"}'
        values: '0+100x480'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", le="+Inf", node="data-0"}'
        values: '0+100x480'
      - series: 'diagon_replication_lag_operations{cluster="good", namespace="search", node="data-0"}'
        values: '50x480'
      - series: 'diagon_shards_corrupted{cluster="good", namespace="search", cause="damaged", node="data-0"}'
        values: '0x480'
      - series: 'diagon_shards_corrupted{cluster="good", namespace="search", cause="quarantined", node="data-0"}'
        values: '0x480'
      - series: 'diagon_engine_crashes_found{cluster="good", namespace="search", node="data-0"}'
        values: '0x480'
      - series: 'process_start_time_seconds{cluster="good", namespace="search", job="diagon-data-node", node="data-0"}'
        values: '0x480'
      - series: 'up{cluster="good", namespace="search", instance="10.0.0.1:9000", job="diagon-master", pod="master-0"}'
        values: '1x480'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="master-0", role="master", version="1.0.0"}'
        values: '1x480'
      - series: 'up{cluster="good", namespace="search", instance="10.0.0.1:9000", job="diagon-coordinator", pod="coordinator-0"}'
        values: '1x480'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="coordinator-0", role="coordinator", version="1.0.0"}'
        values: '1x480'
      - series: 'up{cluster="good", namespace="search", instance="10.0.0.1:9000", job="diagon-data-node", pod="data-node-0"}'
        values: '1x480'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="data-node-0", role="data-node", version="1.0.0"}'
        values: '1x480'
      - series: 'up{cluster="good", namespace="search", instance="10.0.0.1:9300", job="diagon-master", pod="master-0"}'
        values: '1x480'
    alert_rule_test:
      - eval_time: 8h
        alertname: DiagonClusterRed
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonClusterYellow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonShardsUnderReplicated
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonShardsAtRisk
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonNodeMissing
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonRolloutStuck
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonConfigurationDrift
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonNoElectedMaster
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMasterFlapping
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMasterQuorumAtRisk
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMasterCommandsPending
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMasterDutyFails
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDiscoveryStale
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSearchErrorsFast
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSearchErrorsSlow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSearchesRejected
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonWriteErrorsFast
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonWriteErrorsSlow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonWritesRejected
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSearchesPartial
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSearchSlow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonBulkSlow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonBreakerOpen
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDiskFillsUp
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDiskAboveLowWatermark
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDiskAboveHighWatermark
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDiskAboveFloodStage
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonHeapFull
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonEngineMemoryFull
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonContainerMemoryFull
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMemoryMaps
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonRecoveryStuck
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonTranslogLarge
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonFsyncSlow
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonReplicationLag
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonShardGivenUp
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonEngineCrashed
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonMasterMetricsAbsent
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonCoordinatorMetricsAbsent
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDataNodeMetricsAbsent
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonTargetDown
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonNodeRestarts
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonCertificateExpires
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSnapshotTooOld
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonRepositoryFails
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonUploadLag
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonDataDamaged
        exp_alerts: []
      - eval_time: 8h
        alertname: DiagonSweepFails
        exp_alerts: []
