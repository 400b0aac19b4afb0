# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../recording.yaml, ../data-nodes.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonDiskFillsUp
    interval: 1m
    input_series:
      - series: 'diagon_disk_free_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '300000000000-300000000x120'
      - series: 'diagon_disk_free_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '300000000000x120'
      - series: 'diagon_disk_total_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '1000000000000x120'
      - series: 'diagon_disk_total_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '1000000000000x120'
    alert_rule_test:
      - eval_time: 50m
        alertname: DiagonDiskFillsUp
        exp_alerts: []
      - eval_time: 70m
        alertname: DiagonDiskFillsUp
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A disk will be full within a day
              description: The disk of data node data-0 of cluster bad will be full within 24 hours if the trend continues.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskFillsUp.md
  - name: DiagonDiskAboveLowWatermark
    interval: 1m
    input_series:
      - series: 'diagon_node_disk_watermark{cluster="bad", namespace="search", node="master-0", data_node="data-0"}'
        values: '1x60'
      - series: 'diagon_node_disk_watermark{cluster="good", namespace="search", node="master-0", data_node="data-0"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonDiskAboveLowWatermark
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonDiskAboveLowWatermark
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              data_node: data-0
            exp_annotations:
              summary: A data node gets no new shards
              description: "The disk of data node data-0 of cluster bad is above the low watermark (85 % by default): it gets no new shards."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveLowWatermark.md
  - name: DiagonDiskAboveHighWatermark
    interval: 1m
    input_series:
      - series: 'diagon_node_disk_watermark{cluster="bad", namespace="search", node="master-0", data_node="data-0"}'
        values: '2x60'
      - series: 'diagon_node_disk_watermark{cluster="good", namespace="search", node="master-0", data_node="data-0"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonDiskAboveHighWatermark
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonDiskAboveHighWatermark
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              data_node: data-0
            exp_annotations:
              summary: Shards move away from a full disk
              description: "The disk of data node data-0 of cluster bad is above the high watermark (90 % by default): its shards move to other nodes."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveHighWatermark.md
  - name: DiagonDiskAboveFloodStage
    interval: 1m
    input_series:
      - series: 'diagon_node_disk_watermark{cluster="bad", namespace="search", node="master-0", data_node="data-0"}'
        values: '3x60'
      - series: 'diagon_node_disk_watermark{cluster="good", namespace="search", node="master-0", data_node="data-0"}'
        values: '2x60'
    alert_rule_test:
      - eval_time: 0m
        alertname: DiagonDiskAboveFloodStage
        exp_alerts: []
      - eval_time: 1m
        alertname: DiagonDiskAboveFloodStage
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
              data_node: data-0
            exp_annotations:
              summary: Writes are rejected because a disk is full
              description: "The disk of data node data-0 of cluster bad is above the flood stage (95 % by default): writes to all its indices are rejected."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveFloodStage.md
  - name: DiagonHeapFull
    interval: 1m
    input_series:
      - series: 'jvm_memory_usage_after_gc{cluster="bad", namespace="search", node="data-0", job="diagon-data-node", area="heap", pool="long-lived"}'
        values: '0.9x60'
      - series: 'jvm_memory_usage_after_gc{cluster="good", namespace="search", node="data-0", job="diagon-data-node", area="heap", pool="long-lived"}'
        values: '0.5x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonHeapFull
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonHeapFull
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A heap is nearly full after garbage collections
              description: The heap of node data-0 of cluster bad is 90% full after garbage collections.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonHeapFull.md
  - name: DiagonEngineMemoryFull
    interval: 1m
    input_series:
      - series: 'diagon_engine_memory_bytes{cluster="bad", namespace="search", node="data-0", category="requests"}'
        values: '60x60'
      - series: 'diagon_engine_memory_bytes{cluster="good", namespace="search", node="data-0", category="requests"}'
        values: '10x60'
      - series: 'diagon_engine_memory_bytes{cluster="bad", namespace="search", node="data-0", category="ordinals"}'
        values: '35x60'
      - series: 'diagon_engine_memory_bytes{cluster="good", namespace="search", node="data-0", category="ordinals"}'
        values: '10x60'
      - series: 'diagon_engine_memory_limit_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '100x60'
      - series: 'diagon_engine_memory_limit_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '100x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonEngineMemoryFull
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonEngineMemoryFull
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: The engine's memory is nearly full
              description: The engine of data node data-0 of cluster bad uses 95% of its memory limit. Above the limit, requests are rejected.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonEngineMemoryFull.md
  - name: DiagonContainerMemoryFull
    interval: 1m
    input_series:
      - series: 'diagon_container_memory_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '97x60'
      - series: 'diagon_container_memory_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '80x60'
      - series: 'diagon_container_memory_limit_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '100x60'
      - series: 'diagon_container_memory_limit_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '100x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonContainerMemoryFull
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonContainerMemoryFull
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A container is close to its memory limit
              description: Node data-0 of cluster bad uses 97% of its container's memory limit. At the limit, the kernel kills the process.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonContainerMemoryFull.md
  - name: DiagonMemoryMaps
    interval: 1m
    input_series:
      - series: 'diagon_process_memory_maps{cluster="bad", namespace="search", node="data-0"}'
        values: '60000x60'
      - series: 'diagon_process_memory_maps{cluster="good", namespace="search", node="data-0"}'
        values: '600x60'
      - series: 'diagon_process_memory_maps_limit{cluster="bad", namespace="search", node="data-0"}'
        values: '65530x60'
      - series: 'diagon_process_memory_maps_limit{cluster="good", namespace="search", node="data-0"}'
        values: '65530x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonMemoryMaps
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonMemoryMaps
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A process is close to the limit of memory maps
              description: Node data-0 of cluster bad uses 91.56% of vm.max_map_count. Indices with many segments will refuse writes.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMemoryMaps.md
  - name: DiagonRecoveryStuck
    interval: 1m
    input_series:
      - series: 'diagon_recovery_oldest_seconds{cluster="bad", namespace="search", node="data-0"}'
        values: '0+60x60'
      - series: 'diagon_recovery_oldest_seconds{cluster="good", namespace="search", node="data-0"}'
        values: '0+60x60'
      - series: 'diagon_recovery_bytes_total{cluster="bad", namespace="search", node="data-0"}'
        values: '1000x60'
      - series: 'diagon_recovery_bytes_total{cluster="good", namespace="search", node="data-0"}'
        values: '0+1000x60'
    alert_rule_test:
      - eval_time: 35m
        alertname: DiagonRecoveryStuck
        exp_alerts: []
      - eval_time: 36m
        alertname: DiagonRecoveryStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A shard recovery is stuck
              description: A recovery on data node data-0 of cluster bad has been running for 36m 0s, and the node has received no data for 15 minutes.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRecoveryStuck.md
  - name: DiagonTranslogLarge
    interval: 1m
    input_series:
      - series: 'diagon_translog_uncommitted_bytes{cluster="bad", namespace="search", node="data-0"}'
        values: '4294967296x60'
      - series: 'diagon_translog_uncommitted_bytes{cluster="good", namespace="search", node="data-0"}'
        values: '4294967296x60'
      - series: 'diagon_shards{cluster="bad", namespace="search", node="data-0", state="started", role="primary"}'
        values: '1x60'
      - series: 'diagon_shards{cluster="good", namespace="search", node="data-0", state="started", role="primary"}'
        values: '10x60'
      - series: 'diagon_shards{cluster="bad", namespace="search", node="data-0", state="failed", role="primary"}'
        values: '9x60'
      - series: 'diagon_shards{cluster="good", namespace="search", node="data-0", state="failed", role="primary"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonTranslogLarge
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonTranslogLarge
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: Translogs are not flushed
              description: "The translogs of data node data-0 of cluster bad contain 4GiB that a restart must replay: more than twice the size that should trigger a flush."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonTranslogLarge.md
  - name: DiagonFsyncSlow
    interval: 1m
    input_series:
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="bad", namespace="search", node="data-0", le="0.1"}'
        values: '0+50x60'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", node="data-0", le="0.1"}'
        values: '0+100x60'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="bad", namespace="search", node="data-0", le="0.2"}'
        values: '0+100x60'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", node="data-0", le="0.2"}'
        values: '0+100x60'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="bad", namespace="search", node="data-0", le="+Inf"}'
        values: '0+100x60'
      - series: 'diagon_translog_fsync_seconds_bucket{cluster="good", namespace="search", node="data-0", le="+Inf"}'
        values: '0+100x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: DiagonFsyncSlow
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonFsyncSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A disk is slow to sync
              description: 1 % of the translog syncs of data node data-0 of cluster bad take more than 198ms.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonFsyncSlow.md
  - name: DiagonReplicationLag
    interval: 1m
    input_series:
      - series: 'diagon_replication_lag_operations{cluster="bad", namespace="search", node="data-0"}'
        values: '20000x60'
      - series: 'diagon_replication_lag_operations{cluster="good", namespace="search", node="data-0"}'
        values: '50x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonReplicationLag
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonReplicationLag
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A replica is too slow for its primary
              description: An in-sync copy is 20000 operations behind a primary on data node data-0 of cluster bad. Writes to the shard wait for it.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonReplicationLag.md
  - name: DiagonShardGivenUp
    interval: 1m
    input_series:
      - series: 'diagon_shards_corrupted{cluster="bad", namespace="search", node="data-0", cause="damaged"}'
        values: '1x60'
      - series: 'diagon_shards_corrupted{cluster="good", namespace="search", node="data-0", cause="damaged"}'
        values: '0x60'
      - series: 'diagon_shards_corrupted{cluster="bad", namespace="search", node="data-0", cause="quarantined"}'
        values: '0x60'
      - series: 'diagon_shards_corrupted{cluster="good", namespace="search", node="data-0", cause="quarantined"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 0m
        alertname: DiagonShardGivenUp
        exp_alerts: []
      - eval_time: 1m
        alertname: DiagonShardGivenUp
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
              node: data-0
              cause: damaged
            exp_annotations:
              summary: A data node no longer opens a shard
              description: "Data node data-0 of cluster bad no longer opens 1 of its shard copies. The cause is: damaged."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardGivenUp.md
  - name: DiagonEngineCrashed
    interval: 1m
    input_series:
      - series: 'diagon_engine_crashes_found{cluster="bad", namespace="search", node="data-0"}'
        values: '1x120'
      - series: 'diagon_engine_crashes_found{cluster="good", namespace="search", node="data-0"}'
        values: '0x120'
      - series: 'process_start_time_seconds{cluster="bad", namespace="search", node="data-0", job="diagon-data-node"}'
        values: '0x120'
      - series: 'process_start_time_seconds{cluster="good", namespace="search", node="data-0", job="diagon-data-node"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 1m
        alertname: DiagonEngineCrashed
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: The engine crashed a data node
              description: The engine crashed the previous process of data node data-0 of cluster bad while it worked on 1 shards.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonEngineCrashed.md
      - eval_time: 70m
        alertname: DiagonEngineCrashed
        exp_alerts: []
