# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../cluster.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonClusterRed
    interval: 1m
    input_series:
      - series: 'diagon_cluster_status{cluster="bad", namespace="search", node="master-0"}'
        values: '2x60'
      - series: 'diagon_cluster_status{cluster="good", namespace="search", node="master-0"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 1m
        alertname: DiagonClusterRed
        exp_alerts: []
      - eval_time: 2m
        alertname: DiagonClusterRed
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: A shard has no primary
              description: "Cluster bad is red: at least one shard has no started primary. Searches miss its documents, and writes to it fail."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonClusterRed.md
  - name: DiagonClusterYellow
    interval: 1m
    input_series:
      - series: 'diagon_cluster_status{cluster="bad", namespace="search", node="master-0"}'
        values: '1x60'
      - series: 'diagon_cluster_status{cluster="good", namespace="search", node="master-0"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonClusterYellow
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonClusterYellow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Replicas are missing
              description: "Cluster bad has been yellow for 15 minutes: all data is available, but some shards have fewer replicas than their index settings ask for."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonClusterYellow.md
  - name: DiagonShardsUnderReplicated
    interval: 1m
    input_series:
      - series: 'diagon_cluster_shards_under_replicated{cluster="bad", namespace="search", node="master-0"}'
        values: '3x60'
      - series: 'diagon_cluster_shards_under_replicated{cluster="good", namespace="search", node="master-0"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonShardsUnderReplicated
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonShardsUnderReplicated
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Shards have too few in-sync copies
              description: "3 shards of cluster bad have too few in-sync copies: new writes are on fewer disks than configured."
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardsUnderReplicated.md
  - name: DiagonShardsAtRisk
    interval: 1m
    input_series:
      - series: 'diagon_cluster_shards_at_risk{cluster="bad", namespace="search", node="master-0"}'
        values: '2x60'
      - series: 'diagon_cluster_shards_at_risk{cluster="good", namespace="search", node="master-0"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonShardsAtRisk
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonShardsAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Shards may be lost with nodes that are shutting down
              description: 2 shards of cluster bad have all their in-sync copies on nodes that are shutting down. Do not delete the disks of these nodes.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonShardsAtRisk.md
  - name: DiagonNodeMissing
    interval: 1m
    input_series:
      - series: 'diagon_cluster_nodes{cluster="bad", namespace="search", node="master-0", role="data-node"}'
        values: '3x9 2x60'
      - series: 'diagon_cluster_nodes{cluster="good", namespace="search", node="master-0", role="data-node"}'
        values: '3x70'
      - series: 'diagon_cluster_nodes{cluster="bad", namespace="search", node="master-0", role="coordinator"}'
        values: '3x9 2x60'
      - series: 'diagon_cluster_nodes{cluster="good", namespace="search", node="master-0", role="coordinator"}'
        values: '3x70'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonNodeMissing
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonNodeMissing
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              role: data-node
            exp_annotations:
              summary: A node is missing
              description: Cluster bad has 2 nodes with the role data-node, fewer than within the last hour.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNodeMissing.md
  - name: DiagonRolloutStuck
    interval: 1m
    input_series:
      - series: 'diagon_build_info{cluster="bad", namespace="search", node="data-0", role="data-node", version="1.0.0"}'
        values: '1x70'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="data-0", role="data-node", version="1.0.0"}'
        values: '1x70'
      - series: 'diagon_build_info{cluster="bad", namespace="search", node="data-1", role="data-node", version="1.1.0"}'
        values: '1x70'
      - series: 'diagon_build_info{cluster="bad", namespace="search", node="master-0", role="master", version="1.1.0"}'
        values: '1x70'
      - series: 'diagon_build_info{cluster="good", namespace="search", node="master-0", role="master", version="1.1.0"}'
        values: '1x70'
    alert_rule_test:
      - eval_time: 59m
        alertname: DiagonRolloutStuck
        exp_alerts: []
      - eval_time: 60m
        alertname: DiagonRolloutStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              role: data-node
            exp_annotations:
              summary: A rollout is stuck
              description: Nodes of cluster bad with the role data-node have run 2 different versions for an hour.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRolloutStuck.md
  - name: DiagonConfigurationDrift
    interval: 1m
    input_series:
      - series: 'diagon_config_hash_info{cluster="bad", namespace="search", node="data-0", role="data-node", hash="a1"}'
        values: '1x70'
      - series: 'diagon_config_hash_info{cluster="good", namespace="search", node="data-0", role="data-node", hash="a1"}'
        values: '1x70'
      - series: 'diagon_config_hash_info{cluster="bad", namespace="search", node="data-1", role="data-node", hash="b2"}'
        values: '1x70'
      - series: 'diagon_config_hash_info{cluster="bad", namespace="search", node="master-0", role="master", hash="b2"}'
        values: '1x70'
      - series: 'diagon_config_hash_info{cluster="good", namespace="search", node="master-0", role="master", hash="b2"}'
        values: '1x70'
    alert_rule_test:
      - eval_time: 29m
        alertname: DiagonConfigurationDrift
        exp_alerts: []
      - eval_time: 30m
        alertname: DiagonConfigurationDrift
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              role: data-node
            exp_annotations:
              summary: Nodes of a role have different configurations
              description: Nodes of cluster bad with the role data-node have 2 different configurations.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonConfigurationDrift.md
  - name: DiagonCertificateExpires
    interval: 1m
    input_series:
      # 30 days and 4.5 minutes after the start of the test
      - series: 'diagon_certificate_expiry_timestamp_seconds{cluster="bad", namespace="search", node="data-0", certificate="transport"}'
        values: '2592270x60'
      - series: 'diagon_certificate_expiry_timestamp_seconds{cluster="bad", namespace="search", node="data-1", certificate="transport"}'
        values: '71280000x60'
      - series: 'diagon_certificate_expiry_timestamp_seconds{cluster="bad", namespace="search", node="data-0", certificate="transport-ca"}'
        values: '315360000x60'
      # Renewed after ten minutes
      - series: 'diagon_certificate_expiry_timestamp_seconds{cluster="good", namespace="search", node="data-0", certificate="transport"}'
        values: '2592270x10 71280000x50'
    alert_rule_test:
      - eval_time: 19m
        alertname: DiagonCertificateExpires
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              certificate: transport
            exp_annotations:
              summary: A certificate expires within a month
              description: The transport certificate of cluster bad has 29d 23h 44m 30s left.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonCertificateExpires.md
  - name: DiagonSnapshotTooOld
    interval: 1m
    input_series:
      - series: 'diagon_snapshot_policy_age_seconds{cluster="bad", namespace="search", node="coordinator-0", policy="backup"}'
        values: '90000+60x60'
      # A snapshot succeeds after ten minutes
      - series: 'diagon_snapshot_policy_age_seconds{cluster="good", namespace="search", node="coordinator-0", policy="backup"}'
        values: '90000+60x10 600+60x50'
    alert_rule_test:
      - eval_time: 15m
        alertname: DiagonSnapshotTooOld
        exp_alerts: []
      - eval_time: 16m
        alertname: DiagonSnapshotTooOld
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              policy: backup
            exp_annotations:
              summary: The last snapshot is older than a day
              description: Policy backup of cluster bad has made no whole snapshot for 1d 1h 16m 0s.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSnapshotTooOld.md
  - name: DiagonMonitorsFail
    interval: 1m
    input_series:
      - series: 'diagon_jobs_deliveries_total{cluster="bad", namespace="search", node="coordinator-0", outcome="failed"}'
        values: '0+1x60'
      # A failover makes some runs late
      - series: 'diagon_jobs_late_runs_total{cluster="good", namespace="search", node="coordinator-0"}'
        values: '0+10x3 30x57'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonMonitorsFail
        exp_alerts: []
      - eval_time: 17m
        alertname: DiagonMonitorsFail
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              problem: deliveries
            exp_annotations:
              summary: Monitors are late, or cannot send or save
              description: The monitors of cluster bad have the problem "deliveries".
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMonitorsFail.md
