{{/* The Secret with the certificate of a role. Arguments: dict root, key (master, coordinator, dataNode) */}}
{{- define "diagon.security.nodeSecret" -}}
{{- $own := printf "%s-%s-tls" (include "diagon.fullname" .root) (.key | replace "dataNode" "data") -}}
{{- index .root.Values.security.certificates.existingSecrets .key | default $own -}}
{{- end -}}

{{/* The Secret with the certificate of the REST API */}}
{{- define "diagon.security.restSecret" -}}
{{- .Values.security.http.existingSecret | default (include "diagon.security.nodeSecret" (dict "root" . "key" "coordinator")) -}}
{{- end -}}

{{- define "diagon.security.adminSecret" -}}
{{- .Values.security.admin.existingSecret | default (printf "%s-admin" (include "diagon.fullname" .)) -}}
{{- end -}}

{{- define "diagon.security.dashboardsSecret" -}}
{{- .Values.opensearchDashboards.existingSecret | default (printf "%s-dashboards" (include "diagon.fullname" .)) -}}
{{- end -}}

{{/* Whether the Job creates the password of OpenSearch Dashboards */}}
{{- define "diagon.security.needsDashboardsPassword" -}}
{{- if and .Values.opensearchDashboards.enabled (not .Values.opensearchDashboards.existingSecret) }}true{{ end -}}
{{- end -}}

{{/* The scheme of the REST API, and the name of its port in the service. Some proxies choose the protocol by this name. */}}
{{- define "diagon.security.scheme" -}}
{{- ternary "https" "http" (and .Values.security.enabled .Values.security.http.tls) -}}
{{- end -}}

{{/* The name that `helm test` and gateways expect in the certificate of the REST API */}}
{{- define "diagon.security.hostname" -}}
{{- .Values.security.http.hostname | default (include "diagon.host" (dict "root" . "name" (include "diagon.restService" .))) -}}
{{- end -}}

{{/* The host names and addresses in the certificate of coordinators, joined by spaces */}}
{{- define "diagon.security.restNames" -}}
{{- $service := include "diagon.restService" . -}}
{{- $names := list $service (printf "%s.%s" $service .Release.Namespace) (printf "%s.%s.svc" $service .Release.Namespace)
    (include "diagon.host" (dict "root" . "name" $service)) -}}
{{- concat $names .Values.security.certificates.extraNames | uniq | join " " -}}
{{- end -}}

{{/* Whether the Job has a Secret to create */}}
{{- define "diagon.security.needsJob" -}}
{{- with .Values.security -}}
{{- if and .enabled (or (eq .certificates.source "job") (not .admin.existingSecret) (include "diagon.security.needsDashboardsPassword" $)) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* The value of diagon.security in the configuration of a node. Arguments: dict root, key */}}
{{- define "diagon.security.config" -}}
{{- $security := .root.Values.security -}}
{{- if $security.enabled }}
enabled: true
transport: {directory: /etc/diagon-secrets/transport}
{{- if eq .key "coordinator" }}
admin: {password-file: /etc/diagon-secrets/admin/password, reset: {{ $security.admin.reset }}}
audit: {requests: {{ $security.audit.requests }}}
http:
  tls: {{ $security.http.tls }}
  {{- if $security.http.existingSecret }}
  directory: /etc/diagon-secrets/http
  {{- end }}
  {{- if dig "clientCertificates" "existingSecret" "" $security.http }}
  client-authorities: /etc/diagon-secrets/clients/ca.crt
  {{- end }}
{{- with $security.trustedProxies }}
trusted-proxies: {{ toJson . }}
{{- end }}
{{- end }}
{{- else }}
allow-insecure-network: true
{{- end }}
{{- end -}}

{{/* The Secret volumes of a node, by their directory in /etc/diagon-secrets. Arguments: dict root, key */}}
{{- define "diagon.security.volumes" -}}
{{- $security := .root.Values.security -}}
{{- if $security.enabled }}
transport:
  secretName: {{ include "diagon.security.nodeSecret" . }}
{{- if eq .key "coordinator" }}
admin:
  secretName: {{ include "diagon.security.adminSecret" .root }}
  items: [{key: {{ quote $security.admin.passwordKey }}, path: password}]
{{- with dig "clientCertificates" "existingSecret" "" $security.http }}
clients:
  secretName: {{ . }}
  items: [{key: {{ $security.http.clientCertificates.key | default "ca.crt" | quote }}, path: ca.crt}]
{{- end }}
{{- with $security.http.existingSecret }}
http:
  secretName: {{ . }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
