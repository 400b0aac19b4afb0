# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../masters.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonNoElectedMaster
    interval: 1m
    input_series:
      - series: 'diagon_raft_leader{cluster="bad", namespace="search", node="master-0"}'
        values: '0x60'
      - series: 'diagon_raft_leader{cluster="good", namespace="search", node="master-0"}'
        values: '0x60'
      - series: 'diagon_raft_leader{cluster="bad", namespace="search", node="master-1"}'
        values: '0x60'
      - series: 'diagon_raft_leader{cluster="good", namespace="search", node="master-1"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 0m
        alertname: DiagonNoElectedMaster
        exp_alerts: []
      - eval_time: 1m
        alertname: DiagonNoElectedMaster
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: No master is elected
              description: Cluster bad has no elected master, or no coordinator can reach it. Indices, mappings and shards cannot change. Searches and writes to started shards continue.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNoElectedMaster.md
  - name: DiagonMasterFlapping
    interval: 1m
    input_series:
      - series: 'diagon_raft_leader_changes_total{cluster="bad", namespace="search", node="master-0"}'
        values: '0+1x60'
      - series: 'diagon_raft_leader_changes_total{cluster="good", namespace="search", node="master-0"}'
        values: '0 1 1x60'
    alert_rule_test:
      - eval_time: 2m
        alertname: DiagonMasterFlapping
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonMasterFlapping
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: The elected master changes too often
              description: The elected master of cluster bad has changed 15 times within 15 minutes.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterFlapping.md
  - name: DiagonMasterQuorumAtRisk
    interval: 1m
    input_series:
      - series: 'diagon_raft_peers_alive{cluster="bad", namespace="search", node="master-0"}'
        values: '2x60'
      - series: 'diagon_raft_peers_alive{cluster="good", namespace="search", node="master-0"}'
        values: '3x60'
      - series: 'diagon_raft_peers{cluster="bad", namespace="search", node="master-0"}'
        values: '3x60'
      - series: 'diagon_raft_peers{cluster="good", namespace="search", node="master-0"}'
        values: '3x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonMasterQuorumAtRisk
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonMasterQuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: The loss of one more master stops cluster state updates
              description: Only 2 masters of cluster bad are alive, which is just a majority.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterQuorumAtRisk.md
  - name: DiagonMasterCommandsPending
    interval: 1m
    input_series:
      - series: 'diagon_cluster_commands_pending{cluster="bad", namespace="search", node="master-0"}'
        values: '500x60'
      - series: 'diagon_cluster_commands_pending{cluster="good", namespace="search", node="master-0"}'
        values: '3x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonMasterCommandsPending
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonMasterCommandsPending
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Too many cluster state updates are pending
              description: 500 cluster state updates of cluster bad are pending. Changes of indices and mappings and the replacement of failed copies are delayed.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterCommandsPending.md
  - name: DiagonMasterDutyFails
    interval: 1m
    input_series:
      - series: 'diagon_cluster_duties_failing{cluster="bad", namespace="search", node="master-0"}'
        values: '1x60'
      - series: 'diagon_cluster_duties_failing{cluster="good", namespace="search", node="master-0"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonMasterDutyFails
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonMasterDutyFails
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
              node: master-0
            exp_annotations:
              summary: A duty of a master fails
              description: A periodic task of master master-0 of cluster bad keeps failing. Its log has the reason.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterDutyFails.md
  - name: DiagonDiscoveryStale
    interval: 1m
    input_series:
      - series: 'diagon_discovery_age_seconds{cluster="bad", namespace="search", node="coordinator-0"}'
        values: '90x60'
      - series: 'diagon_discovery_age_seconds{cluster="good", namespace="search", node="coordinator-0"}'
        values: '8x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonDiscoveryStale
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonDiscoveryStale
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: coordinator-0
            exp_annotations:
              summary: A coordinator cannot reach the masters
              description: Coordinator coordinator-0 of cluster bad had its last response from a master 1m 30s ago. It works with an old cluster state.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiscoveryStale.md
  - name: DiagonNoElectedMaster, as coordinators have it
    interval: 1m
    input_series:
      - series: 'diagon_discovery_master_connected{cluster="bad", namespace="search", node="coordinator-0"}'
        values: '1 0x60'
      - series: 'diagon_discovery_master_connected{cluster="good", namespace="search", node="coordinator-0"}'
        values: '1x60'
      - series: 'diagon_discovery_master_connected{cluster="good", namespace="search", node="coordinator-1"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 1m
        alertname: DiagonNoElectedMaster
        exp_alerts: []
      - eval_time: 2m
        alertname: DiagonNoElectedMaster
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: No master is elected
              description: Cluster bad has no elected master, or no coordinator can reach it. Indices, mappings and shards cannot change. Searches and writes to started shards continue.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNoElectedMaster.md
