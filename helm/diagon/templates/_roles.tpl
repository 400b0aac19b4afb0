{{/* Merges a map into another one, in place. Maps are merged, other values are replaced, null removes a key. Argument: list base overrides */}}
{{- define "diagon.overlay" -}}
{{- $base := index . 0 -}}
{{- range $key, $value := index . 1 -}}
{{- if kindIs "invalid" $value -}}
{{- $_ := unset $base $key -}}
{{- else if and (kindIs "map" $value) (kindIs "map" (get $base $key)) -}}
{{- include "diagon.overlay" (list (get $base $key) $value) -}}
{{- else -}}
{{- $_ := set $base $key $value -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Merges the values of a role or a group of data nodes over `defaults`. Arguments: dict root, key, overrides (optional), into (receives the result) */}}
{{- define "diagon.role" -}}
{{- include "diagon.overlay" (list .into (deepCopy .root.Values.defaults)) -}}
{{- include "diagon.overlay" (list .into (deepCopy (index .root.Values .key))) -}}
{{- with .overrides -}}
{{- include "diagon.overlay" (list $.into (deepCopy .)) -}}
{{- end -}}
{{- include "diagon.defaultResources" (dict "resources" .into.resources "default" (index .root.Values.defaultResources .key)) -}}
{{- end -}}

{{/* Adds the default CPU or memory values if the role sets neither a request nor a limit for it. So a default request never exceeds the role's limit. */}}
{{- define "diagon.defaultResources" -}}
{{- $own := .resources -}}
{{- $default := .default | default dict -}}
{{- range $resource := list "cpu" "memory" -}}
{{- if not (or (hasKey ($own.requests | default dict) $resource) (hasKey ($own.limits | default dict) $resource)) -}}
{{- range $side := list "requests" "limits" -}}
{{- with index ($default | dig $side dict) $resource -}}
{{- $_ := set $own $side (merge (dict $resource .) (get $own $side | default dict)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The enabled groups of data nodes with all their values. Arguments: dict root, into (receives the groups by name) */}}
{{- define "diagon.groups" -}}
{{- range $name, $group := .root.Values.dataNodeGroups -}}
{{- if and (kindIs "map" $group) (ne (toString (dig "enabled" true $group)) "false") -}}
{{- $merged := dict "replicas" 1 "zone" "" "pinToZone" true "attributes" dict "config" dict -}}
{{- include "diagon.role" (dict "root" $.root "key" "dataNode" "overrides" $group "into" $merged) -}}
{{- include "diagon.repositories.access" (dict "root" $.root "into" $merged) -}}
{{- include "diagon.dictionaries" (dict "root" $.root "into" $merged) -}}
{{- $_ := set $.into $name $merged -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The image of a role. Arguments: dict root, role */}}
{{- define "diagon.image" -}}
{{- $image := .role.image -}}
{{- $registry := default .root.Values.image.registry .root.Values.global.imageRegistry -}}
{{- with $registry }}{{ trimSuffix "/" . }}/{{ end -}}
{{- with .root.Values.image.repositoryPrefix }}{{ trimSuffix "/" . }}/{{ end -}}
{{- $image.repository -}}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ coalesce $image.tag .root.Values.image.tag .root.Chart.AppVersion }}{{ end -}}
{{- end -}}
