{{/* The setting diagon.remote-clusters of the coordinators */}}
{{- define "diagon.remoteClusters.config" -}}
{{- range $name, $remote := .Values.remoteClusters }}
{{ quote $name }}:
  urls: {{ toJson .urls }}
  {{- if .tokenSecret }}
  token-file: /etc/diagon-remote-clusters/{{ $name }}/token
  {{- end }}
  {{- if .caSecret }}
  certificate-authorities: [/etc/diagon-remote-clusters/{{ $name }}/ca.crt]
  {{- end }}
{{- end }}
{{- end -}}

{{/* Adds the tokens and authorities of remote clusters to the values of the coordinators. Arguments: dict root, into */}}
{{- define "diagon.remoteClusters.volumes" -}}
{{- $sources := list -}}
{{- range $name, $remote := .root.Values.remoteClusters -}}
{{- range $key, $secret := dict "token" .tokenSecret "ca.crt" .caSecret -}}
{{- if $secret -}}
{{- $item := dict "key" $key "path" (printf "%s/%s" $name $key) -}}
{{- $sources = append $sources (dict "secret" (dict "name" $secret "items" (list $item))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- include "diagon.secretFiles" (dict "name" "remote-clusters" "sources" $sources "into" .into) -}}
{{- end -}}
