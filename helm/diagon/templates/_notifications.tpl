{{/* The setting diagon.notifications of the coordinators */}}
{{- define "diagon.notifications.config" -}}
smtp-logins:
{{- range $i, $login := .Values.notifications.smtpLogins }}
  - host: {{ quote .host }}
    account: {{ .account | default "" | quote }}
    username: {{ quote .username }}
    password-file: /etc/diagon-smtp/{{ $i }}
{{- end }}
{{- end -}}

{{/* Adds the passwords of mail servers to the values of the coordinators. Arguments: dict root, into */}}
{{- define "diagon.notifications.volumes" -}}
{{- $sources := list -}}
{{- range $i, $login := (.root.Values.notifications).smtpLogins -}}
{{- $item := dict "key" "password" "path" (toString $i) -}}
{{- $sources = append $sources (dict "secret" (dict "name" .passwordSecret "items" (list $item))) -}}
{{- end -}}
{{- include "diagon.secretFiles" (dict "name" "smtp" "sources" $sources "into" .into) -}}
{{- end -}}
