# Elections and cluster state updates.
groups:
  - name: diagon-masters
    rules:
      - alert: DiagonNoElectedMaster
        expr: |-
          max by (cluster, namespace) (diagon_raft_leader) == 0
          or max by (cluster, namespace) (diagon_discovery_master_connected) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No master is elected
          description: Cluster {{ $labels.cluster }} has no elected master, or no coordinator can reach it. Indices, mappings and shards cannot change. Searches and writes to started shards continue.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNoElectedMaster.md
      - alert: DiagonMasterFlapping
        expr: max by (cluster, namespace) (increase(diagon_raft_leader_changes_total[15m])) > 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The elected master changes too often
          description: The elected master of cluster {{ $labels.cluster }} has changed {{ $value | humanize }} times within 15 minutes.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterFlapping.md
      - alert: DiagonMasterQuorumAtRisk
        expr: |-
          max by (cluster, namespace) (diagon_raft_peers_alive) <= floor(max by (cluster, namespace) (diagon_raft_peers) / 2) + 1
          and max by (cluster, namespace) (diagon_raft_peers_alive) < max by (cluster, namespace) (diagon_raft_peers)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The loss of one more master stops cluster state updates
          description: Only {{ $value }} masters of cluster {{ $labels.cluster }} are alive, which is just a majority.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterQuorumAtRisk.md
      - alert: DiagonMasterCommandsPending
        expr: max by (cluster, namespace) (diagon_cluster_commands_pending) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Too many cluster state updates are pending
          description: "{{ $value }} cluster state updates of cluster {{ $labels.cluster }} are pending. Changes of indices and mappings and the replacement of failed copies are delayed."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterCommandsPending.md
      - alert: DiagonMasterDutyFails
        expr: max by (cluster, namespace, node) (diagon_cluster_duties_failing) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A duty of a master fails
          description: A periodic task of master {{ $labels.node }} of cluster {{ $labels.cluster }} keeps failing. Its log has the reason.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterDutyFails.md
      - alert: DiagonDiscoveryStale
        expr: max by (cluster, namespace, node) (diagon_discovery_age_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A coordinator cannot reach the masters
          description: Coordinator {{ $labels.node }} of cluster {{ $labels.cluster }} had its last response from a master {{ $value | humanizeDuration }} ago. It works with an old cluster state.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDiscoveryStale.md
