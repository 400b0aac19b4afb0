{{/* The type and the settings of the remote store's repository */}}
{{- define "diagon.remoteStore.repository" -}}
{{- $repository := deepCopy .Values.remoteStore.repository -}}
{{- if eq $repository.type "fs" -}}
{{- /* A relative location would be in the volume of snapshots, which comes first in diagon.path.repo. */ -}}
{{- $location := $repository.settings.location | default "." | toString -}}
{{- $_ := set $repository.settings "location" (isAbs $location | ternary $location (printf "/var/lib/diagon-remote-store/%s" $location) | clean) -}}
{{- end -}}
{{- toYaml $repository -}}
{{- end -}}

{{/* The value of diagon.remote-store in the configuration of masters. Spring keeps a key in brackets as it is. */}}
{{- define "diagon.remoteStore.config" -}}
{{- $repository := include "diagon.remoteStore.repository" . | fromYaml -}}
{{- $settings := dict -}}
{{- range $key, $value := $repository.settings }}{{ $_ := set $settings (printf "[%s]" $key) $value }}{{ end -}}
{{- dict "name" .Values.remoteStore.name "type" $repository.type "settings" $settings | toYaml -}}
{{- end -}}

{{/* Whether snapshots go to the repository of the remote store. Argument: the values */}}
{{- define "diagon.remoteStore.hasSnapshots" -}}
{{- if and .remoteStore.enabled (eq .remoteStore.name .snapshots.name) }}true{{ end -}}
{{- end -}}

{{/* Merges `searchNodes` over the values of data nodes. Arguments: dict root, into (receives the result) */}}
{{- define "diagon.searchNodes" -}}
{{- $own := .root.Values.searchNodes -}}
{{- $config := dict "diagon" (dict "node" (dict "role" "search") "search" (dict "file-cache-size" $own.fileCacheSize)) -}}
{{- include "diagon.overlay" (list .into (dict "zone" "" "attributes" dict "config" $config)) -}}
{{- include "diagon.role" (dict "root" .root "key" "dataNode" "overrides" $own "into" .into) -}}
{{- $_ := set .into "persistence" (dict "enabled" false) -}}
{{- include "diagon.repositories.access" . -}}
{{- include "diagon.dictionaries" . -}}
{{- end -}}
