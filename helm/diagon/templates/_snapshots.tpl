{{/* The bodies of the repository and the policy that coordinators store, as `diagon.snapshots` */}}
{{- define "diagon.snapshots.config" -}}
{{- $snapshots := .Values.snapshots -}}
{{- $settings := merge (dict) $snapshots.repository.settings -}}
{{- if and (eq $snapshots.repository.type "fs") (not $settings.location) -}}
{{- $_ := set $settings "location" "." -}}
{{- end -}}
{{- $options := dict "repository" $snapshots.name "include_security" .Values.security.enabled -}}
{{- include "diagon.overlay" (list $options (deepCopy $snapshots.policy.options)) -}}
{{- $policy := dict
    "enabled" $snapshots.policy.enabled
    "creation" (dict "schedule" (dict "cron" (dict "expression" $snapshots.policy.schedule "timezone" "UTC")))
    "snapshot_config" $options -}}
{{- with $snapshots.policy.retention -}}
{{- $_ := set $policy "deletion" (dict "condition" .) -}}
{{- end -}}
{{- dict "name" $snapshots.name "repository" (dict "type" $snapshots.repository.type "settings" $settings | toJson) "policy" (toJson $policy) | toYaml -}}
{{- end -}}

{{/* Adds the credentials and the volume of the repository to the values of a group of data nodes. Arguments: dict root, into */}}
{{- define "diagon.snapshots.access" -}}
{{- $group := .into -}}
{{- if .root.Values.snapshots.enabled -}}
{{- with .root.Values.snapshots.existingSecret -}}
{{- $_ := set $group "extraEnvFrom" (append ($group.extraEnvFrom | default list) (dict "secretRef" (dict "name" .))) -}}
{{- end -}}
{{- with .root.Values.snapshots.existingClaim -}}
{{- $_ := set $group "extraVolumes" (append ($group.extraVolumes | default list) (dict "name" "snapshots" "persistentVolumeClaim" (dict "claimName" .))) -}}
{{- $_ := set $group "extraVolumeMounts" (append ($group.extraVolumeMounts | default list) (dict "name" "snapshots" "mountPath" "/var/lib/diagon-snapshots")) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Arguments: dict values, into (receives the list `snapshots`) */}}
{{- define "diagon.validate.snapshots" -}}
{{- $problems := list -}}
{{- with .values.snapshots -}}
{{- if and .enabled (eq .repository.type "s3") (not .repository.settings.bucket) -}}
{{- $problems = append $problems "snapshots go to S3, but there is no bucket: set snapshots.repository.settings.bucket" -}}
{{- end -}}
{{- if and .enabled (eq .repository.type "fs") (not .existingClaim) -}}
{{- $problems = append $problems "snapshots go to a file system, but there is no volume: set snapshots.existingClaim" -}}
{{- end -}}
{{- if and .enabled .policy.enabled (eq (toString .repository.settings.readonly) "true") -}}
{{- $problems = append $problems "the repository is read-only, so every snapshot would fail: set snapshots.policy.enabled to false" -}}
{{- end -}}
{{- end -}}
{{- $_ := set .into "snapshots" $problems -}}
{{- end -}}
