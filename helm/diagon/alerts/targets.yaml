# Missing metrics. Other alerts cannot fire without them.
groups:
  - name: diagon-targets
    rules:
      - alert: DiagonMasterMetricsAbsent
        expr: |-
          group by (cluster, namespace) (last_over_time(up{job="diagon-master"}[1d]))
          unless group by (cluster, namespace) (diagon_build_info{role="master"})
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No master is scraped
          description: Prometheus has scraped no master of cluster {{ $labels.cluster }} for ten minutes. Other alerts about masters cannot fire.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonMasterMetricsAbsent.md
      - alert: DiagonCoordinatorMetricsAbsent
        expr: |-
          group by (cluster, namespace) (last_over_time(up{job="diagon-coordinator"}[1d]))
          unless group by (cluster, namespace) (diagon_build_info{role="coordinator"})
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No coordinator is scraped
          description: Prometheus has scraped no coordinator of cluster {{ $labels.cluster }} for ten minutes. Other alerts about coordinators cannot fire.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonCoordinatorMetricsAbsent.md
      - alert: DiagonDataNodeMetricsAbsent
        expr: |-
          group by (cluster, namespace) (last_over_time(up{job="diagon-data-node"}[1d]))
          unless group by (cluster, namespace) (diagon_build_info{role="data-node"})
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No data node is scraped
          description: Prometheus has scraped no data node of cluster {{ $labels.cluster }} for ten minutes. Other alerts about data nodes cannot fire.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonDataNodeMetricsAbsent.md
      - alert: DiagonTargetDown
        expr: max by (cluster, namespace, job, instance, pod) (up{job=~"diagon-.+"}) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A node cannot be scraped
          description: Prometheus gets no response from {{ $labels.instance }} ({{ $labels.job }}) of cluster {{ $labels.cluster }}.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonTargetDown.md
      - alert: DiagonNodeRestarts
        expr: max by (cluster, namespace, node) (changes(process_start_time_seconds{job=~"diagon-.+"}[1h])) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node keeps restarting
          description: Node {{ $labels.node }} of cluster {{ $labels.cluster }} has started {{ $value }} times within an hour.
          runbook_url: https://diagon.io/docs/guides/runbooks/DiagonNodeRestarts.md
