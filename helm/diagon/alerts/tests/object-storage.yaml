# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../object-storage.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonRepositoryFails
    interval: 1m
    input_series:
      - series: 'diagon_repository_failures_total{cluster="bad", namespace="search", node="data-0"}'
        values: '0+1x60'
      - series: 'diagon_repository_failures_total{cluster="good", namespace="search", node="data-0"}'
        values: '0x9 5x50'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonRepositoryFails
        exp_alerts: []
      - eval_time: 26m
        alertname: DiagonRepositoryFails
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A data node cannot use a repository
              description: Requests of data node data-0 of cluster bad to a repository keep failing. Uploads and searches of remote segments may fail.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonRepositoryFails.md
  - name: DiagonUploadLag
    interval: 1m
    input_series:
      - series: 'diagon_upload_lag_seconds{cluster="bad", namespace="search", node="data-0"}'
        values: '0+60x60'
      - series: 'diagon_upload_lag_seconds{cluster="good", namespace="search", node="data-0"}'
        values: '0+60x5 0+60x5 0+60x5 0+60x5 0+60x5 0+60x5 0+60x5 0+60x5 0+60x5'
    alert_rule_test:
      - eval_time: 39m
        alertname: DiagonUploadLag
        exp_alerts: []
      - eval_time: 45m
        alertname: DiagonUploadLag
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: Uploads fall behind
              description: A primary on data node data-0 of cluster bad has not uploaded a change for 45m 0s.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonUploadLag.md
  - name: DiagonDataDamaged
    interval: 1m
    input_series:
      - series: 'diagon_scrub_damaged_copies{cluster="bad", namespace="search", node="data-0"}'
        values: '2x30'
      - series: 'diagon_scrub_damaged_copies{cluster="good", namespace="search", node="data-0"}'
        values: '1x5 0x25'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonDataDamaged
        exp_alerts: []
      - eval_time: 11m
        alertname: DiagonDataDamaged
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: Damaged data are not repaired
              description: Data node data-0 of cluster bad has 2 copies with a damaged file or blob.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDataDamaged.md
  - name: DiagonSweepFails
    interval: 1m
    input_series:
      - series: 'diagon_repository_sweep_failures_total{cluster="bad", namespace="search", node="data-0"}'
        values: '0 1x59 2x59 3x59 4x59'
      - series: 'diagon_repository_sweep_failures_total{cluster="good", namespace="search", node="data-0"}'
        values: '0 1x240'
    alert_rule_test:
      - eval_time: 170m
        alertname: DiagonSweepFails
        exp_alerts: []
      - eval_time: 190m
        alertname: DiagonSweepFails
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: A repository is not swept
              description: The sweeps of cluster bad keep failing, so its garbage stays in the repository.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSweepFails.md
