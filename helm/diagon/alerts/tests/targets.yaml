# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../targets.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonMasterMetricsAbsent
    interval: 1m
    input_series:
      - series: 'up{cluster="bad", namespace="search", job="diagon-master", instance="10.0.0.1:9000", pod="master-0"}'
        values: '1x4 0x60'
      - series: 'up{cluster="good", namespace="search", job="diagon-master", instance="10.0.0.1:9000", pod="master-0"}'
        values: '1x64'
      - series: 'diagon_build_info{cluster="bad", namespace="search", role="master", node="master-0", version="1.0.0"}'
        values: '1x4 stale'
      - series: 'diagon_build_info{cluster="good", namespace="search", role="master", node="master-0", version="1.0.0"}'
        values: '1x64'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonMasterMetricsAbsent
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonMasterMetricsAbsent
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: No master is scraped
              description: Prometheus has scraped no master of cluster bad for ten minutes. Other alerts about masters cannot fire.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterMetricsAbsent.md
  - name: DiagonCoordinatorMetricsAbsent
    interval: 1m
    input_series:
      - series: 'up{cluster="bad", namespace="search", job="diagon-coordinator", instance="10.0.0.1:9000", pod="coordinator-0"}'
        values: '1x4 0x60'
      - series: 'up{cluster="good", namespace="search", job="diagon-coordinator", instance="10.0.0.1:9000", pod="coordinator-0"}'
        values: '1x64'
      - series: 'diagon_build_info{cluster="bad", namespace="search", role="coordinator", node="coordinator-0", version="1.0.0"}'
        values: '1x4 stale'
      - series: 'diagon_build_info{cluster="good", namespace="search", role="coordinator", node="coordinator-0", version="1.0.0"}'
        values: '1x64'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonCoordinatorMetricsAbsent
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonCoordinatorMetricsAbsent
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: No coordinator is scraped
              description: Prometheus has scraped no coordinator of cluster bad for ten minutes. Other alerts about coordinators cannot fire.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonCoordinatorMetricsAbsent.md
  - name: DiagonDataNodeMetricsAbsent
    interval: 1m
    input_series:
      - series: 'up{cluster="bad", namespace="search", job="diagon-data-node", instance="10.0.0.1:9000", pod="data-node-0"}'
        values: '1x4 0x60'
      - series: 'up{cluster="good", namespace="search", job="diagon-data-node", instance="10.0.0.1:9000", pod="data-node-0"}'
        values: '1x64'
      - series: 'diagon_build_info{cluster="bad", namespace="search", role="data-node", node="data-node-0", version="1.0.0"}'
        values: '1x4 stale'
      - series: 'diagon_build_info{cluster="good", namespace="search", role="data-node", node="data-node-0", version="1.0.0"}'
        values: '1x64'
    alert_rule_test:
      - eval_time: 14m
        alertname: DiagonDataNodeMetricsAbsent
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonDataNodeMetricsAbsent
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: No data node is scraped
              description: Prometheus has scraped no data node of cluster bad for ten minutes. Other alerts about data nodes cannot fire.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDataNodeMetricsAbsent.md
  - name: DiagonTargetDown
    interval: 1m
    input_series:
      - series: 'up{cluster="bad", namespace="search", job="diagon-master", instance="10.0.0.1:9300", pod="master-0"}'
        values: '0x60'
      - series: 'up{cluster="good", namespace="search", job="diagon-master", instance="10.0.0.1:9300", pod="master-0"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: DiagonTargetDown
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonTargetDown
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              job: diagon-master
              instance: "10.0.0.1:9300"
              pod: master-0
            exp_annotations:
              summary: A node cannot be scraped
              description: Prometheus gets no response from 10.0.0.1:9300 (diagon-master) of cluster bad.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonTargetDown.md
  - name: DiagonNodeRestarts
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{cluster="bad", namespace="search", node="data-0", job="diagon-data-node"}'
        values: '0x5 100x5 200x5 300x60'
      - series: 'process_start_time_seconds{cluster="good", namespace="search", node="data-0", job="diagon-data-node"}'
        values: '0x5 100x65'
    alert_rule_test:
      - eval_time: 22m
        alertname: DiagonNodeRestarts
        exp_alerts: []
      - eval_time: 23m
        alertname: DiagonNodeRestarts
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              node: data-0
            exp_annotations:
              summary: A node keeps restarting
              description: Node data-0 of cluster bad has started 3 times within an hour.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNodeRestarts.md
