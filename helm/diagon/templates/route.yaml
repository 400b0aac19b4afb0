{{- $routed := false }}
{{- range $name, $route := .Values.route }}
{{- if $route.enabled }}
{{- $routed = true }}
---
apiVersion: {{ $route.apiVersion | default "gateway.networking.k8s.io/v1" }}
kind: HTTPRoute
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" (ternary (include "diagon.fullname" $) (printf "%s-%s" (include "diagon.fullname" $) $name) (eq $name "main"))
    "component" "coordinator" "labels" $route.labels "annotations" $route.annotations) | nindent 2 }}
spec:
  parentRefs:
    {{- toYaml $route.parentRefs | nindent 4 }}
  {{- with $route.hostnames }}
  hostnames:
    {{- tpl (toYaml .) $ | nindent 4 }}
  {{- end }}
  rules:
    - backendRefs:
        - name: {{ include "diagon.restService" $ }}
          port: {{ $.Values.coordinator.service.port }}
      matches:
        {{- $route.matches | default (list (dict "path" (dict "type" "PathPrefix" "value" "/"))) | toYaml | nindent 8 }}
      {{- with $route.filters }}
      filters:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $route.timeouts }}
      timeouts:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- $policy := .Values.security.http.backendTLSPolicy }}
{{- if and $routed $policy.enabled (eq (include "diagon.security.scheme" .) "https") }}
---
apiVersion: {{ $policy.apiVersion }}
kind: BackendTLSPolicy
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (include "diagon.restService" .) "component" "coordinator") | nindent 2 }}
spec:
  targetRefs:
    - {group: "", kind: Service, name: {{ include "diagon.restService" . }}}
  validation:
    {{- $trust := $policy.validation | default (dict "caCertificateRefs" (list (dict "group" "" "kind" "Secret" "name" (include "diagon.security.restSecret" .)))) }}
    {{- merge (dict) $trust (dict "hostname" (include "diagon.security.hostname" .)) | toYaml | nindent 4 }}
{{- end }}
