{{/* The bodies of the repository and the policy that coordinators store, as `diagon.snapshots` */}}
{{- define "diagon.snapshots.config" -}}
{{- $snapshots := .Values.snapshots -}}
{{- $settings := merge (dict) $snapshots.repository.settings -}}
{{- if and (eq $snapshots.repository.type "fs") (not $settings.location) -}}
{{- $_ := set $settings "location" "." -}}
{{- end -}}
{{- $repository := dict "type" $snapshots.repository.type "settings" $settings -}}
{{- if include "diagon.remoteStore.hasSnapshots" .Values -}}
{{- $repository = include "diagon.remoteStore.repository" . | fromYaml -}}
{{- end -}}
{{- $options := dict "repository" $snapshots.name "expand_wildcards" "all" "include_security" .Values.security.enabled -}}
{{- include "diagon.overlay" (list $options (deepCopy $snapshots.policy.options)) -}}
{{- $policy := dict
    "enabled" $snapshots.policy.enabled
    "creation" (dict "schedule" (dict "cron" (dict "expression" $snapshots.policy.schedule "timezone" "UTC")))
    "snapshot_config" $options -}}
{{- with $snapshots.policy.retention -}}
{{- $_ := set $policy "deletion" (dict "condition" .) -}}
{{- end -}}
{{- dict "name" $snapshots.name "repository" (toJson $repository) "policy" (toJson $policy) | toYaml -}}
{{- end -}}

{{/* Adds the credentials and the volumes of the repositories to the values of a group of data nodes. Arguments: dict root, into */}}
{{- define "diagon.repositories.access" -}}
{{- $group := .into -}}
{{- range $name, $store := dict "snapshots" .root.Values.snapshots "remote-store" .root.Values.remoteStore -}}
{{- if $store.enabled -}}
{{- $type := (include "diagon.remoteStore.hasSnapshots" $.root.Values | empty | ternary $store $.root.Values.remoteStore).repository.type -}}
{{- with $store.existingSecret -}}
{{- if eq $type "gcs" -}}
{{- $_ := set $group "extraVolumes" (append ($group.extraVolumes | default list) (dict "name" "gcs" "secret" (dict "secretName" .)) | uniq) -}}
{{- $_ := set $group "extraVolumeMounts" (append ($group.extraVolumeMounts | default list) (dict "name" "gcs" "mountPath" "/etc/diagon-gcs" "readOnly" true) | uniq) -}}
{{- $_ := set $group "extraEnv" (append ($group.extraEnv | default list) (dict "name" "GOOGLE_APPLICATION_CREDENTIALS" "value" "/etc/diagon-gcs/credentials.json") | uniq) -}}
{{- else -}}
{{- $_ := set $group "extraEnvFrom" (append ($group.extraEnvFrom | default list) (dict "secretRef" (dict "name" .)) | uniq) -}}
{{- end -}}
{{- end -}}
{{- with $store.existingClaim -}}
{{- $_ := set $group "extraVolumes" (append ($group.extraVolumes | default list) (dict "name" $name "persistentVolumeClaim" (dict "claimName" .))) -}}
{{- $_ := set $group "extraVolumeMounts" (append ($group.extraVolumeMounts | default list) (dict "name" $name "mountPath" (printf "/var/lib/diagon-%s" $name))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The directories and the endpoints of the repositories, as keys of `diagon.path` */}}
{{- define "diagon.repositories.paths" -}}
{{- $directories := list -}}
{{- $endpoints := list -}}
{{- range $key := list "snapshots" "remoteStore" -}}
{{- $store := index $.Values $key -}}
{{- if and $store.enabled $store.existingClaim }}{{ $directories = append $directories (printf "/var/lib/diagon-%s" (kebabcase $key)) }}{{ end -}}
{{- if and $store.enabled $store.repository.settings.endpoint }}{{ $endpoints = append $endpoints $store.repository.settings.endpoint }}{{ end -}}
{{- end -}}
{{- with $directories }}
repo: {{ join "," . | quote }}
{{- end }}
{{- with $endpoints }}
s3-endpoints: {{ uniq . | join "," | quote }}
{{- end }}
{{- end -}}

{{/* The name of the required setting that a repository in object storage lacks, or nothing */}}
{{- define "diagon.repositories.missingSetting" -}}
{{- $name := eq .type "azure" | ternary "container" "bucket" -}}
{{- if and (ne .type "fs") (not (index .settings $name)) }}{{ $name }}{{ end -}}
{{- end -}}

{{/* Arguments: dict values, into (receives the list `snapshots`) */}}
{{- define "diagon.validate.snapshots" -}}
{{- $problems := list -}}
{{- with .values.snapshots -}}
{{- $hasRepository := and .enabled (not (include "diagon.remoteStore.hasSnapshots" $.values)) -}}
{{- with and $hasRepository (include "diagon.repositories.missingSetting" .repository) -}}
{{- $problems = append $problems (printf "snapshots go to object storage, but there is no %s: set snapshots.repository.settings.%s" . .) -}}
{{- end -}}
{{- if and $hasRepository (eq .repository.type "fs") (not .existingClaim) -}}
{{- $problems = append $problems "snapshots go to a file system, but there is no volume: set snapshots.existingClaim" -}}
{{- end -}}
{{- if and .enabled .policy.enabled (eq (toString .repository.settings.readonly) "true") -}}
{{- $problems = append $problems "the repository is read-only, so every snapshot would fail: set snapshots.policy.enabled to false" -}}
{{- end -}}
{{- end -}}
{{- $_ := set .into "snapshots" $problems -}}
{{- end -}}
