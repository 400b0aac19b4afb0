# Disks, memory, translogs and shard copies of the data nodes.
groups:
  - name: diagon-data-nodes
    rules:
      - alert: DiagonDiskFillsUp
        expr: |-
          predict_linear(diagon_disk_free_bytes[6h], 24 * 3600) < 0
          and diagon_disk_free_bytes / diagon_disk_total_bytes < 0.4
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: A disk will be full within a day
          description: The disk of data node {{ $labels.node }} of cluster {{ $labels.cluster }} will be full within 24 hours if the trend continues.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskFillsUp.md
      - alert: DiagonDiskAboveLowWatermark
        expr: max by (cluster, namespace, data_node) (diagon_node_disk_watermark) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A data node gets no new shards
          description: "The disk of data node {{ $labels.data_node }} of cluster {{ $labels.cluster }} is above the low watermark (85 % by default): it gets no new shards."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveLowWatermark.md
      - alert: DiagonDiskAboveHighWatermark
        expr: max by (cluster, namespace, data_node) (diagon_node_disk_watermark) == 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Shards move away from a full disk
          description: "The disk of data node {{ $labels.data_node }} of cluster {{ $labels.cluster }} is above the high watermark (90 % by default): its shards move to other nodes."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveHighWatermark.md
      - alert: DiagonDiskAboveFloodStage
        expr: max by (cluster, namespace, data_node) (diagon_node_disk_watermark) == 3
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Writes are rejected because a disk is full
          description: "The disk of data node {{ $labels.data_node }} of cluster {{ $labels.cluster }} is above the flood stage (95 % by default): writes to all its indices are rejected."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiskAboveFloodStage.md
      - alert: DiagonHeapFull
        expr: max by (cluster, namespace, node) (jvm_memory_usage_after_gc{area="heap", job=~"diagon-.+"}) > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A heap is nearly full after garbage collections
          description: The heap of node {{ $labels.node }} of cluster {{ $labels.cluster }} is {{ $value | humanizePercentage }} full after garbage collections.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonHeapFull.md
      - alert: DiagonEngineMemoryFull
        expr: |-
          sum by (cluster, namespace, node) (diagon_engine_memory_bytes)
            / max by (cluster, namespace, node) (diagon_engine_memory_limit_bytes) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The engine's memory is nearly full
          description: The engine of data node {{ $labels.node }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its memory limit. Above the limit, requests are rejected.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonEngineMemoryFull.md
      - alert: DiagonContainerMemoryFull
        expr: max by (cluster, namespace, node) (diagon_container_memory_bytes / diagon_container_memory_limit_bytes) > 0.95
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A container is close to its memory limit
          description: Node {{ $labels.node }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its container's memory limit. At the limit, the kernel kills the process.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonContainerMemoryFull.md
      - alert: DiagonMemoryMaps
        expr: max by (cluster, namespace, node) (diagon_process_memory_maps / diagon_process_memory_maps_limit) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A process is close to the limit of memory maps
          description: Node {{ $labels.node }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of vm.max_map_count. Indices with many segments will refuse writes.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMemoryMaps.md
      - alert: DiagonRecoveryStuck
        expr: |-
          max by (cluster, namespace, node) (diagon_recovery_oldest_seconds) > 1800
          and sum by (cluster, namespace, node) (increase(diagon_recovery_bytes_total[15m])) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A shard recovery is stuck
          description: A recovery on data node {{ $labels.node }} of cluster {{ $labels.cluster }} has been running for {{ $value | humanizeDuration }}, and the node has received no data for 15 minutes.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRecoveryStuck.md
      - alert: DiagonTranslogLarge
        expr: |-
          max by (cluster, namespace, node) (diagon_translog_uncommitted_bytes)
            > 2 * 536870912 * clamp_min(sum by (cluster, namespace, node) (diagon_shards{state="started"}), 1)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Translogs are not flushed
          description: "The translogs of data node {{ $labels.node }} of cluster {{ $labels.cluster }} contain {{ $value | humanize1024 }}B that a restart must replay: more than twice the size that should trigger a flush."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonTranslogLarge.md
      - alert: DiagonFsyncSlow
        expr: diagon:translog_fsync_seconds:p99_rate5m > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A disk is slow to sync
          description: 1 % of the translog syncs of data node {{ $labels.node }} of cluster {{ $labels.cluster }} take more than {{ $value | humanizeDuration }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonFsyncSlow.md
      - alert: DiagonReplicationLag
        expr: max by (cluster, namespace, node) (diagon_replication_lag_operations) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A replica is too slow for its primary
          description: An in-sync copy is {{ $value }} operations behind a primary on data node {{ $labels.node }} of cluster {{ $labels.cluster }}. Writes to the shard wait for it.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonReplicationLag.md
      - alert: DiagonShardGivenUp
        expr: sum by (cluster, namespace, node, cause) (diagon_shards_corrupted) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A data node no longer opens a shard
          description: "Data node {{ $labels.node }} of cluster {{ $labels.cluster }} no longer opens {{ $value }} of its shard copies. The cause is: {{ $labels.cause }}."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardGivenUp.md
      - alert: DiagonEngineCrashed
        expr: |-
          max by (cluster, namespace, node) (diagon_engine_crashes_found) > 0
          and max by (cluster, namespace, node) (time() - process_start_time_seconds{job="diagon-data-node"}) < 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The engine crashed a data node
          description: The engine crashed the previous process of data node {{ $labels.node }} of cluster {{ $labels.cluster }} while it worked on {{ $value }} shards.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonEngineCrashed.md
