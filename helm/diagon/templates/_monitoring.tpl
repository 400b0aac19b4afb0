{{/* The annotations by which Prometheus finds a pod, if enabled. Arguments: dict root, port */}}
{{- define "diagon.monitoring.podAnnotations" -}}
{{- if .root.Values.monitoring.annotations.enabled -}}
prometheus.io/scrape: "true"
prometheus.io/port: {{ .port | quote }}
prometheus.io/path: /actuator/prometheus
{{- end -}}
{{- end -}}

{{/* The namespace of a monitoring object. Arguments: dict root, part (its values) */}}
{{- define "diagon.monitoring.namespace" -}}
{{- .part.namespace | default .root.Release.Namespace -}}
{{- end -}}

{{/*
The endpoints of a ServiceMonitor or PodMonitor. The metrics of the nodes have the labels `cluster` and `node` already. The relabelings add `cluster`
for the metric `up`, and `job` by the role. Arguments: dict root, monitor, kind ("service" or "pod")
*/}}
{{- define "diagon.monitoring.endpoints" -}}
{{- $root := .root -}}
{{- $monitor := .monitor -}}
{{- $component := printf "__meta_kubernetes_%s_label_app_kubernetes_io_component" .kind -}}
{{- $paths := list "/actuator/prometheus" -}}
{{- if $root.Values.monitoring.compatibility.enabled -}}
{{- $paths = append $paths "/_prometheus/metrics" -}}
{{- end -}}
{{- range $path := $paths }}
- port: http
  path: {{ $path }}
  honorLabels: true
  {{- with $monitor.interval }}
  interval: {{ . }}
  {{- end }}
  {{- with $monitor.scrapeTimeout }}
  scrapeTimeout: {{ . }}
  {{- end }}
  relabelings:
    {{- if ne $path "/actuator/prometheus" }}
    - sourceLabels: [{{ $component }}]
      regex: coordinator|data-node|search-node
      action: keep
    - sourceLabels: [{{ $component }}]
      regex: coordinator
      targetLabel: __metrics_path__
      replacement: /actuator/opensearch
    {{- end }}
    - sourceLabels: [{{ $component }}]
      targetLabel: job
      replacement: diagon-$1{{ ternary "" "-compatible" (eq $path "/actuator/prometheus") }}
    {{- if $root.Values.searchNodes.enabled }}
    # The dashboards and alerts of data nodes also cover search nodes.
    - sourceLabels: [job]
      regex: diagon-search-node(.*)
      targetLabel: job
      replacement: diagon-data-node$1
    {{- end }}
    - targetLabel: cluster
      replacement: {{ include "diagon.clusterName" $root | quote }}
    - sourceLabels: [__meta_kubernetes_namespace]
      targetLabel: namespace
    - sourceLabels: [__meta_kubernetes_pod_name]
      targetLabel: pod
    - sourceLabels: [__meta_kubernetes_pod_node_name]
      targetLabel: kubernetes_node
    {{- with $monitor.relabelings }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $monitor.metricRelabelings }}
  metricRelabelings:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end -}}
