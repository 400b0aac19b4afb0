{{- with .Values.monitoring.podMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "diagon.fullname" $ }}
  namespace: {{ include "diagon.monitoring.namespace" (dict "root" $ "part" .) }}
  labels:
    {{- include "diagon.labels" (dict "root" $) | nindent 4 }}
    {{- with .additionalLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    matchNames:
      - {{ $.Release.Namespace }}
  selector:
    matchLabels:
      {{- include "diagon.selectorLabels" $ | nindent 6 }}
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values: [master, coordinator, data-node, search-node]
  podMetricsEndpoints:
    {{- include "diagon.monitoring.endpoints" (dict "root" $ "monitor" . "kind" "pod") | trim | nindent 4 }}
{{- end }}
{{- end }}
