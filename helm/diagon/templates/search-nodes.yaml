{{- if .Values.searchNodes.enabled }}
{{- /* They have the image, the certificate and the ServiceAccount of data nodes. Their own component keeps them out of the data nodes' disruption budget. */ -}}
{{- $role := dict -}}
{{- include "diagon.searchNodes" (dict "root" . "into" $role) -}}
{{- $name := printf "%s-search" (include "diagon.fullname" .) -}}
{{- $object := dict "root" . "name" $name "component" "search-node" -}}
{{- $config := include "diagon.config" (dict "root" . "key" "dataNode" "values" $role) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" $object | nindent 2 }}
data:
  application.yaml: |
    {{- $config | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "diagon.metadata" $object | nindent 2 }}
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
      {{- include "diagon.roleSelector" $object | nindent 6 }}
  template:
    {{- include "diagon.podTemplate" (dict
      "root" . "role" $role "key" "dataNode" "component" "search-node" "config" $name "data" true
      "checksum" (sha256sum $config)
      "grace" $role.livenessGracePeriodSeconds
      "lifecycle" (include "diagon.preStop" . | fromYaml)
      "ports" (dict "grpc" 9400 "http" 9401)) | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-metrics" $name) "component" "search-node" "labels" (dict "diagon.io/metrics" "true")) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "diagon.roleSelector" $object | nindent 4 }}
  ports:
    - name: http
      port: 9401
      targetPort: http
      protocol: TCP
{{- if $role.autoscaling.enabled }}
---
{{ include "diagon.autoscaler" (dict "root" . "name" $name "component" "search-node" "scaling" $role.autoscaling) }}
{{- end }}
{{- end }}
