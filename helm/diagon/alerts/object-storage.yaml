# Repositories, uploads and scrubs.
groups:
  - name: diagon-object-storage
    rules:
      # `for` is longer than the window, so one short outage does not fire.
      - alert: DiagonRepositoryFails
        expr: sum by (cluster, namespace, node) (increase(diagon_repository_failures_total[10m])) > 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: A data node cannot use a repository
          description: Requests of data node {{ $labels.node }} of cluster {{ $labels.cluster }} to a repository keep failing. Uploads and searches of remote segments may fail.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRepositoryFails.md
      # Six times the default of index.remote_store.upload_interval.
      - alert: DiagonUploadLag
        expr: max by (cluster, namespace, node) (diagon_upload_lag_seconds) > 1800
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Uploads fall behind
          description: A primary on data node {{ $labels.node }} of cluster {{ $labels.cluster }} has not uploaded a change for {{ $value | humanizeDuration }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonUploadLag.md
      # `for` leaves other nodes the time to repair or replace the copy.
      - alert: DiagonDataDamaged
        expr: max by (cluster, namespace, node) (diagon_scrub_damaged_copies) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Damaged data are not repaired
          description: Data node {{ $labels.node }} of cluster {{ $labels.cluster }} has {{ $value }} copies with a damaged file or blob.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDataDamaged.md
      # A sweep runs each hour. `for` is longer than the window, so one failure does not fire.
      - alert: DiagonSweepFails
        expr: sum by (cluster, namespace) (increase(diagon_repository_sweep_failures_total[90m])) > 0
        for: 3h
        labels:
          severity: warning
        annotations:
          summary: A repository is not swept
          description: The sweeps of cluster {{ $labels.cluster }} keep failing, so its garbage stays in the repository.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSweepFails.md
