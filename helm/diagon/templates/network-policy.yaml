{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy -}}
{{- $own := dict "podSelector" (dict "matchLabels" (include "diagon.selectorLabels" . | fromYaml)) -}}
{{- $roles := list
    (dict "component" "master" "name" "master" "ports" (list 9300 9301 9302) "open" (dict "9300" $policy.metricsClients))
    (dict "component" "coordinator" "name" "coordinator" "ports" (list 9200) "open" (dict "9200" $policy.clients "9201" $policy.metricsClients))
    (dict "component" "data-node" "name" "data" "ports" (list 9400 9401) "open" (dict "9401" $policy.metricsClients)) -}}
{{- if .Values.searchNodes.enabled -}}
{{- $roles = append $roles (merge (dict "component" "search-node" "name" "search") (last $roles)) -}}
{{- end -}}
{{- range $role := $roles }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" (printf "%s-%s" (include "diagon.fullname" $) .name) "component" .component) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "diagon.roleSelector" (dict "root" $ "component" .component) | nindent 6 }}
  policyTypes:
    - Ingress
    {{- if $policy.egress.enabled }}
    - Egress
    {{- end }}
  ingress:
    - from:
        {{- list $own | toYaml | nindent 8 }}
      ports:
        {{- range .ports }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- range $port, $callers := .open }}
    - ports:
        - port: {{ $port }}
          protocol: TCP
      {{- with $callers }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  {{- if $policy.egress.enabled }}
  egress:
    - to:
        {{- list $own | toYaml | nindent 8 }}
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
        {{- range $policy.egress.kubernetesApiPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- if eq .component "coordinator" }}
    {{- range $.Values.remoteClusters }}
    - ports:
        {{- range .urls }}
        - port: {{ splitList ":" . | last }}
          protocol: TCP
        {{- end }}
      {{- with .peers }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- end }}
    {{- with $policy.egress.extra }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
