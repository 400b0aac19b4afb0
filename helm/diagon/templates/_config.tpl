{{/*
The application.yaml of a node: the settings that follow from the release, with the user's `config` merged over them.
Arguments: dict root, key (master, coordinator, dataNode), values (of a group, optional)
*/}}
{{- define "diagon.config" -}}
{{- $root := .root -}}
{{- $masters := include "diagon.host" (dict "root" $root "name" (include "diagon.masterService" $root)) -}}
{{- $diagon := dict
    "cluster" (dict "name" (include "diagon.clusterName" $root))
    "node" (dict "name" "${POD_NAME}" "host" "${POD_IP}")
    "security" (include "diagon.security.config" . | fromYaml) -}}
{{- $config := dict "diagon" $diagon "spring" (dict
    "main" (dict "cloud-platform" "kubernetes")
    "cloud" (dict "kubernetes" (dict "config" (dict "name" (printf "%s-dynamic" (include "diagon.fullname" $root)))))) -}}
{{- if eq .key "master" -}}
{{- $peers := list -}}
{{- range $ordinal := until (int ($root.Values.master.peers | default $root.Values.master.replicas)) -}}
{{- $name := printf "%s-master-%d" (include "diagon.fullname" $root) $ordinal -}}
{{- $peers = append $peers (printf "%s@%s.%s:9302:9301" $name $name $masters) -}}
{{- end -}}
{{- /* A leader that is short of CPU for a moment stays the leader. A leader that shuts down is replaced at once, without this timeout. */ -}}
{{- $_ := set $diagon "raft" (dict "directory" "/var/lib/diagon/data" "peers" $peers "election-timeout" "3s") -}}
{{- if or $root.Values.rbac.readNodes (include "diagon.zones" $root) -}}
{{- $_ := set $diagon "settings" (dict "[cluster.routing.allocation.awareness.attributes]" "zone") -}}
{{- end -}}
{{- if $root.Values.remoteStore.enabled -}}
{{- $_ := set $diagon "remote-store" (include "diagon.remoteStore.config" $root | fromYaml) -}}
{{- end -}}
{{- else -}}
{{- $_ := set $diagon "masters" (list (printf "%s:9301" $masters)) -}}
{{- end -}}
{{- if eq .key "coordinator" -}}
{{- if not $root.Values.security.enabled -}}
{{- $_ := set $diagon "master-http" (list (printf "http://%s:9300" $masters)) -}}
{{- end -}}
{{- if ($root.Values.notifications).smtpLogins -}}
{{- $_ := set $diagon "notifications" (include "diagon.notifications.config" $root | fromYaml) -}}
{{- end -}}
{{- if $root.Values.remoteClusters -}}
{{- $_ := set $diagon "remote-clusters" (include "diagon.remoteClusters.config" $root | fromYaml) -}}
{{- end -}}
{{- if $root.Values.snapshots.enabled -}}
{{- $_ := set $diagon "snapshots" (include "diagon.snapshots.config" $root | fromYaml) -}}
{{- end -}}
{{- with $root.Values.coordinator.spillSize -}}
{{- $_ := set $diagon "sql" (dict "spill" (dict "directory" "/var/lib/diagon-spill" "limit" .)) -}}
{{- end -}}
{{- /* Also without security, so that metrics always have a NetworkPolicy rule of their own. */ -}}
{{- $_ := set $config "management" (dict "server" (dict "port" 9201)) -}}
{{- /* Requests that run after drainSeconds have the rest of the grace period. */ -}}
{{- $left := sub (int $root.Values.coordinator.terminationGracePeriodSeconds) (add 5 $root.Values.coordinator.drainSeconds) -}}
{{- $_ := set $config.spring "lifecycle" (dict "timeout-per-shutdown-phase" (printf "%ds" (max 1 $left))) -}}
{{- end -}}
{{- if eq .key "dataNode" -}}
{{- $_ := set $diagon "path" (dict "data" "/var/lib/diagon/data" "dictionaries" "/etc/diagon-dictionaries") -}}
{{- $_ := merge $diagon.path (include "diagon.repositories.paths" $root | fromYaml) -}}
{{- $_ := set $diagon "shutdown" (dict "timeout" $root.Values.dataNode.shutdownTimeout "grace" "5s") -}}
{{- with .values -}}
{{- /* The pod labels contain the same, but reading them needs the Kubernetes API. */ -}}
{{- $attributes := merge (dict) .attributes (ternary (dict "zone" .zone) (dict) (ne .zone "")) -}}
{{- if $attributes -}}
{{- $_ := set $diagon.node "attributes" $attributes -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- include "diagon.overlay" (list $config (deepCopy $root.Values.config.common)) -}}
{{- include "diagon.overlay" (list $config (deepCopy (index $root.Values.config .key))) -}}
{{- with .values -}}
{{- include "diagon.overlay" (list $config (deepCopy .config)) -}}
{{- end -}}
{{- toYaml $config -}}
{{- end -}}

{{/* The zones of the data node groups, joined by commas. Empty if there are none */}}
{{- define "diagon.zones" -}}
{{- $groups := dict -}}
{{- include "diagon.groups" (dict "root" . "into" $groups) -}}
{{- $zones := list -}}
{{- range $groups -}}
{{- if .zone -}}{{- $zones = append $zones .zone -}}{{- end -}}
{{- end -}}
{{- $zones | uniq | sortAlpha | join "," -}}
{{- end -}}
