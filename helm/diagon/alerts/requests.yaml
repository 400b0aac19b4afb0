# Errors, latency and rejected requests. The error alerts use burn rates against an objective of 99.9 %.
groups:
  - name: diagon-requests
    rules:
      - alert: DiagonSearchErrorsFast
        expr: |-
          diagon:search_error_ratio:rate5m > 14.4 * 0.001
          and diagon:search_error_ratio:rate1h > 14.4 * 0.001
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Many searches fail
          description: "{{ $value | humanizePercentage }} of the searches of cluster {{ $labels.cluster }} fail with 5xx. At this rate, the error budget of a month (0.1 %) is used up in two days."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchErrorsFast.md
      - alert: DiagonSearchErrorsSlow
        expr: |-
          diagon:search_error_ratio:rate30m > 6 * 0.001
          and diagon:search_error_ratio:rate6h > 6 * 0.001
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Some searches have been failing for hours
          description: "{{ $value | humanizePercentage }} of the searches of cluster {{ $labels.cluster }} have been failing with 5xx for hours. At this rate, the error budget of a month (0.1 %) is used up in five days."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchErrorsSlow.md
      - alert: DiagonSearchesRejected
        expr: diagon:search_rejected_ratio:rate5m > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Searches are rejected
          description: "{{ $value | humanizePercentage }} of the searches of cluster {{ $labels.cluster }} are rejected with 429, because the cluster is overloaded."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchesRejected.md
      - alert: DiagonWriteErrorsFast
        expr: |-
          diagon:write_error_ratio:rate5m > 14.4 * 0.001
          and diagon:write_error_ratio:rate1h > 14.4 * 0.001
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Many writes fail
          description: "{{ $value | humanizePercentage }} of the writes of cluster {{ $labels.cluster }} fail with 5xx. At this rate, the error budget of a month (0.1 %) is used up in two days."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWriteErrorsFast.md
      - alert: DiagonWriteErrorsSlow
        expr: |-
          diagon:write_error_ratio:rate30m > 6 * 0.001
          and diagon:write_error_ratio:rate6h > 6 * 0.001
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Some writes have been failing for hours
          description: "{{ $value | humanizePercentage }} of the writes of cluster {{ $labels.cluster }} have been failing with 5xx for hours. At this rate, the error budget of a month (0.1 %) is used up in five days."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWriteErrorsSlow.md
      - alert: DiagonWritesRejected
        expr: diagon:write_rejected_ratio:rate5m > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Writes are rejected
          description: "{{ $value | humanizePercentage }} of the writes of cluster {{ $labels.cluster }} are rejected with 429, because the cluster is overloaded or a disk is full."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonWritesRejected.md
      - alert: DiagonSearchesPartial
        expr: |-
          sum by (cluster, namespace) (rate(diagon_search_partial_total[5m]))
            / (sum by (cluster, namespace) (rate(diagon_search_phase_seconds_count{phase="total"}[5m])) > 0) > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Searches return partial results
          description: "{{ $value | humanizePercentage }} of the searches of cluster {{ $labels.cluster }} miss the results of some shards."
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchesPartial.md
      - alert: DiagonSearchSlow
        expr: diagon:search_seconds:p99_rate5m > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Searches are slow
          description: 1 % of the searches of cluster {{ $labels.cluster }} take more than {{ $value | humanizeDuration }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonSearchSlow.md
      - alert: DiagonBulkSlow
        expr: diagon:bulk_seconds:p99_rate5m > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Bulk requests are slow
          description: 1 % of the bulk requests of cluster {{ $labels.cluster }} take more than {{ $value | humanizeDuration }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonBulkSlow.md
      - alert: DiagonBreakerOpen
        expr: max by (cluster, namespace, data_node) (max_over_time(diagon_breaker_state[1m])) == 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A coordinator no longer calls a data node
          description: A coordinator of cluster {{ $labels.cluster }} has opened its circuit breaker for data node {{ $labels.data_node }}, because too many calls failed.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonBreakerOpen.md
