# The cluster state. Every master reports it, so the rules use the maximum.
groups:
  - name: diagon-cluster
    rules:
      - alert: DiagonClusterRed
        expr: max by (cluster, namespace) (diagon_cluster_status) == 2
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: A shard has no primary
          description: "Cluster {{ $labels.cluster }} is red: at least one shard has no started primary. Searches miss its documents, and writes to it fail."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonClusterRed.md
      - alert: DiagonClusterYellow
        expr: max by (cluster, namespace) (diagon_cluster_status) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Replicas are missing
          description: "Cluster {{ $labels.cluster }} has been yellow for 15 minutes: all data is available, but some shards have fewer replicas than their index settings ask for."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonClusterYellow.md
      - alert: DiagonShardsUnderReplicated
        expr: max by (cluster, namespace) (diagon_cluster_shards_under_replicated) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Shards have too few in-sync copies
          description: "{{ $value }} shards of cluster {{ $labels.cluster }} have too few in-sync copies: new writes are on fewer disks than configured."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardsUnderReplicated.md
      - alert: DiagonShardsAtRisk
        expr: max by (cluster, namespace) (diagon_cluster_shards_at_risk) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Shards may be lost with nodes that are shutting down
          description: "{{ $value }} shards of cluster {{ $labels.cluster }} have all their in-sync copies on nodes that are shutting down. Do not delete the disks of these nodes."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardsAtRisk.md
      - alert: DiagonNodeMissing
        expr: |-
          max by (cluster, namespace, role) (diagon_cluster_nodes{role=~"master|data-node"})
            < max by (cluster, namespace, role) (max_over_time(diagon_cluster_nodes{role=~"master|data-node"}[1h]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node is missing
          description: Cluster {{ $labels.cluster }} has {{ $value }} nodes with the role {{ $labels.role }}, fewer than within the last hour.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNodeMissing.md
      - alert: DiagonRolloutStuck
        expr: count by (cluster, namespace, role) (group by (cluster, namespace, role, version) (diagon_build_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: A rollout is stuck
          description: Nodes of cluster {{ $labels.cluster }} with the role {{ $labels.role }} have run {{ $value }} different versions for an hour.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRolloutStuck.md
      - alert: DiagonConfigurationDrift
        expr: count by (cluster, namespace, role) (group by (cluster, namespace, role, hash) (diagon_config_hash_info)) > 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Nodes of a role have different configurations
          description: Nodes of cluster {{ $labels.cluster }} with the role {{ $labels.role }} have {{ $value }} different configurations.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonConfigurationDrift.md
      - alert: DiagonCertificateExpires
        expr: min by (cluster, namespace, certificate) (diagon_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A certificate expires within a month
          description: The {{ $labels.certificate }} certificate of cluster {{ $labels.cluster }} has {{ $value | humanizeDuration }} left.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonCertificateExpires.md
      - alert: DiagonSnapshotTooOld
        expr: min by (cluster, namespace, policy) (diagon_snapshot_policy_age_seconds) > 25 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last snapshot is older than a day
          description: Policy {{ $labels.policy }} of cluster {{ $labels.cluster }} has made no whole snapshot for {{ $value | humanizeDuration }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSnapshotTooOld.md
      - alert: DiagonMonitorsFail
        expr: |
          label_replace(sum by (cluster, namespace) (rate(diagon_jobs_late_runs_total[5m])) > 0, "problem", "late", "", "")
          or label_replace(sum by (cluster, namespace) (rate(diagon_jobs_deliveries_total{outcome="failed"}[5m])) > 0, "problem", "deliveries", "", "")
          or label_replace(sum by (cluster, namespace) (rate(diagon_jobs_unsaved_states_total[5m])) > 0, "problem", "unsaved", "", "")
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Monitors are late, or cannot send or save
          description: The monitors of cluster {{ $labels.cluster }} have the problem "{{ $labels.problem }}".
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMonitorsFail.md
