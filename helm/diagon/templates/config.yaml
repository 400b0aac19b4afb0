{{- $groups := dict -}}
{{- include "diagon.groups" (dict "root" . "into" $groups) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-master" (include "diagon.fullname" .)) "component" "master") | nindent 2 }}
data:
  application.yaml: |
    {{- include "diagon.config" (dict "root" . "key" "master") | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-coordinator" (include "diagon.fullname" .)) "component" "coordinator") | nindent 2 }}
data:
  application.yaml: |
    {{- include "diagon.config" (dict "root" . "key" "coordinator") | nindent 4 }}
{{- range $name, $group := $groups }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" (printf "%s-data-%s" (include "diagon.fullname" $) $name) "component" "data-node" "group" $name) | nindent 2 }}
data:
  application.yaml: |
    {{- include "diagon.config" (dict "root" $ "key" "dataNode" "values" $group) | nindent 4 }}
{{- end }}
---
# Nodes read this while they run, so a change must not restart pods: it is not in their checksum.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-dynamic" (include "diagon.fullname" .))) | nindent 2 }}
data:
  application.yaml: |
    {{- $dynamic := deepCopy .Values.dynamicConfig }}
    {{- with .Values.featureLevel }}
    {{- $_ := merge $dynamic (dict "diagon" (dict "cluster" (dict "feature-level" (int .)))) }}
    {{- end }}
    {{- toYaml $dynamic | nindent 4 }}
