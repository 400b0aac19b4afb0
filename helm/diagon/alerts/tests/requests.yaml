# One of two clusters has a problem. Its alert fires after the time in `for`, and no alert fires for the other cluster.
rule_files: [../recording.yaml, ../requests.yaml]
evaluation_interval: 1m
tests:
  - name: DiagonSearchErrorsFast
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+98x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+98x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="5xx"}'
        values: '0+2x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="5xx"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 1m
        alertname: DiagonSearchErrorsFast
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonSearchErrorsFast
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Many searches fail
              description: 2% of the searches of cluster bad fail with 5xx. At this rate, the error budget of a month (0.1 %) is used up in two days.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchErrorsFast.md
  - name: DiagonSearchErrorsSlow
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+99x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+99x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="5xx"}'
        values: '0+1x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="5xx"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonSearchErrorsSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonSearchErrorsSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Some searches have been failing for hours
              description: 1% of the searches of cluster bad have been failing with 5xx for hours. At this rate, the error budget of a month (0.1 %) is used up in five days.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchErrorsSlow.md
  - name: DiagonSearchesRejected
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+90x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx"}'
        values: '0+90x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="search", status="429"}'
        values: '0+10x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="search", status="429"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 5m
        alertname: DiagonSearchesRejected
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonSearchesRejected
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Searches are rejected
              description: 10% of the searches of cluster bad are rejected with 429, because the cluster is overloaded.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchesRejected.md
  - name: DiagonWriteErrorsFast
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+98x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+98x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="5xx"}'
        values: '0+2x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="5xx"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 1m
        alertname: DiagonWriteErrorsFast
        exp_alerts: []
      - eval_time: 10m
        alertname: DiagonWriteErrorsFast
        exp_alerts:
          - exp_labels:
              severity: critical
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Many writes fail
              description: 2% of the writes of cluster bad fail with 5xx. At this rate, the error budget of a month (0.1 %) is used up in two days.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWriteErrorsFast.md
  - name: DiagonWriteErrorsSlow
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+99x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+99x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="5xx"}'
        values: '0+1x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="5xx"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonWriteErrorsSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonWriteErrorsSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Some writes have been failing for hours
              description: 1% of the writes of cluster bad have been failing with 5xx for hours. At this rate, the error budget of a month (0.1 %) is used up in five days.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWriteErrorsSlow.md
  - name: DiagonWritesRejected
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+90x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx"}'
        values: '0+90x400'
      - series: 'diagon_rest_seconds_count{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="429"}'
        values: '0+10x400'
      - series: 'diagon_rest_seconds_count{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="429"}'
        values: '0x400'
    alert_rule_test:
      - eval_time: 5m
        alertname: DiagonWritesRejected
        exp_alerts: []
      - eval_time: 15m
        alertname: DiagonWritesRejected
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Writes are rejected
              description: 10% of the writes of cluster bad are rejected with 429, because the cluster is overloaded or a disk is full.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWritesRejected.md
  - name: DiagonSearchesPartial
    interval: 1m
    input_series:
      - series: 'diagon_search_partial_total{cluster="bad", namespace="search", node="coordinator-0"}'
        values: '0+5x60'
      - series: 'diagon_search_partial_total{cluster="good", namespace="search", node="coordinator-0"}'
        values: '0x60'
      - series: 'diagon_search_phase_seconds_count{cluster="bad", namespace="search", node="coordinator-0", phase="total"}'
        values: '0+100x60'
      - series: 'diagon_search_phase_seconds_count{cluster="good", namespace="search", node="coordinator-0", phase="total"}'
        values: '0+100x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonSearchesPartial
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonSearchesPartial
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Searches return partial results
              description: 5% of the searches of cluster bad miss the results of some shards.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchesPartial.md
  - name: DiagonSearchSlow
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx", le="1.0"}'
        values: '0+50x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx", le="1.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx", le="5.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx", le="5.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="search", status="2xx", le="+Inf"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="search", status="2xx", le="+Inf"}'
        values: '0+100x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonSearchSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonSearchSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Searches are slow
              description: 1 % of the searches of cluster bad take more than 4.92s.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchSlow.md
  - name: DiagonBulkSlow
    interval: 1m
    input_series:
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="5.0"}'
        values: '0+50x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="5.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="30.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="30.0"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="bad", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="+Inf"}'
        values: '0+100x60'
      - series: 'diagon_rest_seconds_bucket{cluster="good", namespace="search", node="coordinator-0", api="bulk", status="2xx", le="+Inf"}'
        values: '0+100x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: DiagonBulkSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: DiagonBulkSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
            exp_annotations:
              summary: Bulk requests are slow
              description: 1 % of the bulk requests of cluster bad take more than 29.5s.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonBulkSlow.md
  - name: DiagonBreakerOpen
    interval: 1m
    input_series:
      - series: 'diagon_breaker_state{cluster="bad", namespace="search", node="coordinator-0", data_node="data-1"}'
        values: '2x60'
      - series: 'diagon_breaker_state{cluster="good", namespace="search", node="coordinator-0", data_node="data-1"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DiagonBreakerOpen
        exp_alerts: []
      - eval_time: 5m
        alertname: DiagonBreakerOpen
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: bad
              namespace: search
              data_node: data-1
            exp_annotations:
              summary: A coordinator no longer calls a data node
              description: A coordinator of cluster bad has opened its circuit breaker for data node data-1, because too many calls failed.
              runbook_url: https://diagon.io/docs/guides/runbooks/DiagonBreakerOpen.md
