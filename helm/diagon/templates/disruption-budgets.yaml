{{- $groups := dict -}}
{{- include "diagon.groups" (dict "root" . "into" $groups) -}}
{{- $dataNodes := 0 -}}
{{- range $groups }}{{ $dataNodes = add $dataNodes (int .replicas) }}{{ end -}}
{{- $coordinators := ternary .Values.coordinator.autoscaling.minReplicas .Values.coordinator.replicas .Values.coordinator.autoscaling.enabled -}}
{{- /* Of a single pod none is asked for: a drain would wait for ever. Data nodes have one across groups, as copies do not know groups. */ -}}
{{- $roles := list
    (dict "component" "master" "name" "master" "pods" .Values.master.replicas "budget" .Values.master.podDisruptionBudget)
    (dict "component" "coordinator" "name" "coordinator" "pods" $coordinators "budget" .Values.coordinator.podDisruptionBudget)
    (dict "component" "data-node" "name" "data" "pods" $dataNodes "budget" .Values.dataNode.podDisruptionBudget) -}}
{{- with .Values.searchNodes -}}
{{- if .enabled -}}
{{- $pods := ternary .autoscaling.minReplicas .replicas .autoscaling.enabled -}}
{{- $roles = append $roles (dict "component" "search-node" "name" "search" "pods" $pods "budget" .podDisruptionBudget) -}}
{{- end -}}
{{- end -}}
{{- range $roles }}
{{- if and .budget.enabled (gt (int .pods) 1) }}
---
apiVersion: {{ include "diagon.kubernetes.policyVersion" $ }}
kind: PodDisruptionBudget
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" (printf "%s-%s" (include "diagon.fullname" $) .name) "component" .component) | nindent 2 }}
spec:
  maxUnavailable: {{ .budget.maxUnavailable }}
  {{- /* A coordinator or search node that is not ready serves nobody and keeps nothing: it may always go. */}}
  {{- if and (has .component (list "coordinator" "search-node")) (include "diagon.kubernetes.atLeast" (dict "root" $ "version" "1.27")) }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "diagon.roleSelector" (dict "root" $ "component" .component) | nindent 6 }}
{{- end }}
{{- end }}
