{{/* The HorizontalPodAutoscaler of a Deployment. Arguments: dict root, name, component, scaling (the values of `autoscaling`) */}}
{{- define "diagon.autoscaler" -}}
apiVersion: {{ include "diagon.kubernetes.autoscalingVersion" .root }}
kind: HorizontalPodAutoscaler
metadata:
  {{- include "diagon.metadata" . | nindent 2 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ .name }}
  minReplicas: {{ .scaling.minReplicas }}
  maxReplicas: {{ .scaling.maxReplicas }}
  metrics:
    {{- range $resource, $percent := dict "cpu" .scaling.targetCPUUtilizationPercentage "memory" .scaling.targetMemoryUtilizationPercentage }}
    {{- if $percent }}
    - type: Resource
      resource:
        name: {{ $resource }}
        target:
          type: Utilization
          averageUtilization: {{ $percent }}
    {{- end }}
    {{- end }}
    {{- with .scaling.metrics }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .scaling.behavior }}
  behavior:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
