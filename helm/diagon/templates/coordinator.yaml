{{- $role := dict -}}
{{- include "diagon.role" (dict "root" . "key" "coordinator" "into" $role) -}}
{{- include "diagon.remoteClusters.volumes" (dict "root" . "into" $role) -}}
{{- include "diagon.notifications.volumes" (dict "root" . "into" $role) -}}
{{- $name := printf "%s-coordinator" (include "diagon.fullname" .) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $name "component" "coordinator") | nindent 2 }}
spec:
  {{- if not $role.autoscaling.enabled }}
  replicas: {{ $role.replicas }}
  {{- end }}
  revisionHistoryLimit: {{ $role.revisionHistoryLimit }}
  minReadySeconds: {{ $role.minReadySeconds }}
  strategy:
    {{- toYaml $role.strategy | nindent 4 }}
  selector:
    matchLabels:
      {{- include "diagon.roleSelector" (dict "root" . "component" "coordinator") | nindent 6 }}
  template:
    {{- include "diagon.podTemplate" (dict
      "root" . "role" $role "key" "coordinator" "component" "coordinator" "config" $name
      "checksum" (include "diagon.config" (dict "root" . "key" "coordinator") | sha256sum)
      "lifecycle" (dict "preStop" (dict "exec" (dict "command" (list "sleep" (toString $role.drainSeconds)))))
      "ports" (dict "rest" 9200 "http" 9201)) | nindent 4 }}
---
{{- $service := $role.service }}
apiVersion: v1
kind: Service
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (include "diagon.restService" .) "component" "coordinator" "annotations" $service.annotations) | nindent 2 }}
spec:
  type: {{ $service.type }}
  {{- if and $service.loadBalancerClass (include "diagon.kubernetes.atLeast" (dict "root" . "version" "1.22")) }}
  loadBalancerClass: {{ $service.loadBalancerClass }}
  {{- end }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- if and $service.trafficDistribution (include "diagon.kubernetes.atLeast" (dict "root" . "version" "1.31")) }}
  trafficDistribution: {{ $service.trafficDistribution }}
  {{- end }}
  selector:
    {{- include "diagon.roleSelector" (dict "root" . "component" "coordinator") | nindent 4 }}
  ports:
    - name: {{ include "diagon.security.scheme" . }}
      appProtocol: {{ include "diagon.security.scheme" . }}
      port: {{ $service.port }}
      targetPort: 9200
      protocol: TCP
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
---
# Metrics need no login, so they are not in the service that a load balancer may publish.
apiVersion: v1
kind: Service
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-metrics" $name) "component" "coordinator" "labels" (dict "diagon.io/metrics" "true")) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "diagon.roleSelector" (dict "root" . "component" "coordinator") | nindent 4 }}
  ports:
    - name: http
      port: 9201
      targetPort: http
      protocol: TCP
{{- if $role.autoscaling.enabled }}
---
{{ include "diagon.autoscaler" (dict "root" . "name" $name "component" "coordinator" "scaling" $role.autoscaling) }}
{{- end }}
