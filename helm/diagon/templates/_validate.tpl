{{/* Finds values that contradict each other, which the schema cannot check. Every message says what to do. Arguments: dict root, into (receives the list `problems`) */}}
{{- define "diagon.validate" -}}
{{- $values := .root.Values -}}
{{- $problems := list -}}
{{- $groups := dict -}}
{{- include "diagon.groups" (dict "root" .root "into" $groups) -}}
{{- $fullname := include "diagon.fullname" .root -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $fullname) -}}
{{- $problems = append $problems (printf "objects would be named %s, but names of services must start with a letter and contain no dots: set fullnameOverride" $fullname) -}}
{{- end -}}
{{- /* Version 1.0 has no `notifications`. Its memory limits are too low for the new images. */ -}}
{{- if not (hasKey $values "notifications") -}}
{{- $problems = append $problems "the values have the defaults of an older chart: upgrade with --reset-then-reuse-values or -f, not with --reuse-values" -}}
{{- end -}}
{{- if eq (mod (int $values.master.replicas) 2) 0 -}}
{{- $problems = append $problems (printf "master.replicas is %d, but an even number survives no more failures than one master less: set 1, 3 or 5" (int $values.master.replicas)) -}}
{{- end -}}
{{- /* New masters that are their own peers could start a cluster of their own. Too few masters stop the cluster. */ -}}
{{- if .root.Release.IsUpgrade -}}
{{- $running := lookup "apps/v1" "StatefulSet" .root.Release.Namespace (printf "%s-master" (include "diagon.fullname" .root)) -}}
{{- $masters := int (dig "spec" "replicas" 0 ($running | default dict)) -}}
{{- /* 0 means that no master is installed, or that all were stopped by hand, as for a restore. */ -}}
{{- if and (gt $masters 0) (ne $masters (int $values.master.replicas)) (ne (int $values.master.peers) (int (min $masters $values.master.replicas))) -}}
{{- $problems = append $problems (printf "master.replicas is %d, but this cluster has %d masters: set %d, or follow docs/guides/operations/scale.md" (int $values.master.replicas) $masters $masters) -}}
{{- end -}}
{{- /* A rolling update would stop at the first master, which cannot join the others. */ -}}
{{- $secure := dig "spec" "template" "spec" "volumes" list ($running | default dict) | toJson | contains "\"secret-transport\"" -}}
{{- if and (gt $masters 0) (ne $secure $values.security.enabled) -}}
{{- $problems = append $problems (printf "security.enabled is %t, but this cluster was created with %t, and nodes with and without TLS cannot communicate: set %t, or stop the cluster first, see docs/guides/operations/security.md" $values.security.enabled $secure $secure) -}}
{{- end -}}
{{- end -}}
{{- if gt (int $values.master.podDisruptionBudget.maxUnavailable) (div (sub (int $values.master.replicas) 1) 2 | max 1 | int) -}}
{{- $problems = append $problems (printf "master.podDisruptionBudget.maxUnavailable is %v, but a majority of the masters must stay: set 1" $values.master.podDisruptionBudget.maxUnavailable) -}}
{{- end -}}
{{- include "diagon.validate.coordinator" (dict "root" .root "values" $values "into" .into) -}}
{{- $problems = concat $problems (.into.coordinator | default list) -}}
{{- include "diagon.validate.groups" (dict "values" $values "groups" $groups "into" .into) -}}
{{- $problems = concat $problems (.into.groups | default list) -}}
{{- include "diagon.validate.options" (dict "values" $values "into" .into) -}}
{{- $problems = concat $problems (.into.options | default list) -}}
{{- include "diagon.validate.security" (dict "root" .root "into" .into) -}}
{{- $problems = concat $problems (.into.security | default list) -}}
{{- include "diagon.validate.snapshots" (dict "values" $values "into" .into) -}}
{{- $problems = concat $problems .into.snapshots -}}
{{- include "diagon.validate.remoteStore" . -}}
{{- $problems = concat $problems .into.remoteStore -}}
{{- range $part, $config := $values.config -}}
{{- range $key, $_ := $config -}}
{{- if contains "." $key -}}
{{- $problems = append $problems (printf "config.%s has the dotted key [%s], which cannot be merged with the chart's configuration: use nested keys" $part $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $_ := set .into "problems" $problems -}}
{{- end -}}

{{- define "diagon.validate.coordinator" -}}
{{- $problems := list -}}
{{- $coordinator := .values.coordinator -}}
{{- if $coordinator.autoscaling.enabled -}}
{{- $role := dict -}}
{{- include "diagon.role" (dict "root" .root "key" "coordinator" "into" $role) -}}
{{- include "diagon.validate.autoscaling" (dict "key" "coordinator" "role" $role "into" .into) -}}
{{- $problems = .into.autoscaling -}}
{{- else if lt (int $coordinator.replicas) 1 -}}
{{- $problems = append $problems "coordinator.replicas is 0, so there would be no REST API: set 1 or more, or coordinator.autoscaling.enabled" -}}
{{- end -}}
{{- if ge (int $coordinator.drainSeconds) (int $coordinator.terminationGracePeriodSeconds) -}}
{{- $problems = append $problems (printf "coordinator.drainSeconds (%d) must be less than terminationGracePeriodSeconds (%d), so that requests can finish: raise terminationGracePeriodSeconds" (int $coordinator.drainSeconds) (int $coordinator.terminationGracePeriodSeconds)) -}}
{{- end -}}
{{- if and $coordinator.service.nodePort (eq $coordinator.service.type "ClusterIP") -}}
{{- $problems = append $problems "coordinator.service.nodePort needs coordinator.service.type NodePort or LoadBalancer: set the type, or nodePort 0" -}}
{{- end -}}
{{- if and $coordinator.service.externalTrafficPolicy (eq $coordinator.service.type "ClusterIP") -}}
{{- $problems = append $problems "coordinator.service.externalTrafficPolicy needs coordinator.service.type NodePort or LoadBalancer: set the type, or leave it empty" -}}
{{- end -}}
{{- $_ := set .into "coordinator" $problems -}}
{{- end -}}

{{- define "diagon.validate.autoscaling" -}}
{{- $problems := list -}}
{{- $scaling := .role.autoscaling -}}
{{- if gt (int $scaling.minReplicas) (int $scaling.maxReplicas) -}}
{{- $problems = append $problems (printf "%s.autoscaling.minReplicas (%d) is greater than maxReplicas (%d): lower minReplicas or raise maxReplicas" .key (int $scaling.minReplicas) (int $scaling.maxReplicas)) -}}
{{- end -}}
{{- if not (or $scaling.targetCPUUtilizationPercentage $scaling.targetMemoryUtilizationPercentage $scaling.metrics) -}}
{{- $problems = append $problems (printf "%s.autoscaling has no metric: set targetCPUUtilizationPercentage, targetMemoryUtilizationPercentage or metrics" .key) -}}
{{- end -}}
{{- $requests := .role.resources.requests | default dict -}}
{{- range $resource, $percent := dict "cpu" $scaling.targetCPUUtilizationPercentage "memory" $scaling.targetMemoryUtilizationPercentage -}}
{{- if and $percent (not (hasKey $requests $resource)) -}}
{{- $problems = append $problems (printf "%s.autoscaling uses %s, but the pods do not request any: set %s.resources.requests.%s" $.key $resource $.key $resource) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .into "autoscaling" $problems -}}
{{- end -}}

{{- define "diagon.validate.remoteStore" -}}
{{- $problems := list -}}
{{- $values := .root.Values -}}
{{- $store := $values.remoteStore -}}
{{- if $store.enabled -}}
{{- with include "diagon.repositories.missingSetting" $store.repository -}}
{{- $problems = append $problems (printf "indices upload to object storage, but there is no %s: set remoteStore.repository.settings.%s" . .) -}}
{{- end -}}
{{- if and (eq $store.repository.type "fs") (not $store.existingClaim) -}}
{{- $problems = append $problems "indices upload to a file system, but there is no volume: set remoteStore.existingClaim" -}}
{{- end -}}
{{- if eq (toString $store.repository.settings.readonly) "true" -}}
{{- $problems = append $problems "the remote store is read-only, so every upload would fail: remove remoteStore.repository.settings.readonly" -}}
{{- end -}}
{{- with $values.snapshots -}}
{{- if and .enabled .existingSecret $store.existingSecret (ne .existingSecret $store.existingSecret) (or (eq .name $store.name) (eq .repository.type $store.repository.type)) -}}
{{- $problems = append $problems "snapshots.existingSecret and remoteStore.existingSecret differ, but both set the same environment variables: use one Secret for both buckets" -}}
{{- end -}}
{{- if and .enabled (eq .name $store.name) (or .repository.settings .existingClaim) -}}
{{- $problems = append $problems "snapshots.name names the remote store, but snapshots have their own settings or claim: remove these, or choose another name" -}}
{{- end -}}
{{- if and .enabled .existingClaim (eq .existingClaim $store.existingClaim) -}}
{{- $problems = append $problems "snapshots and remoteStore have the same claim: remove snapshots.existingClaim, and set snapshots.name to remoteStore.name" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $values.searchNodes.enabled $values.searchNodes.autoscaling.enabled -}}
{{- $role := dict -}}
{{- include "diagon.searchNodes" (dict "root" .root "into" $role) -}}
{{- include "diagon.validate.autoscaling" (dict "key" "searchNodes" "role" $role "into" .into) -}}
{{- $problems = concat $problems .into.autoscaling -}}
{{- end -}}
{{- $_ := set .into "remoteStore" $problems -}}
{{- end -}}

{{- define "diagon.validate.groups" -}}
{{- $problems := list -}}
{{- $nodes := 0 -}}
{{- $zoned := list -}}
{{- $zoneless := list -}}
{{- $zones := list -}}
{{- range $name, $group := .groups -}}
{{- $nodes = add $nodes (int $group.replicas) -}}
{{- if $group.zone -}}
{{- $zoned = append $zoned $name -}}
{{- $zones = append $zones $group.zone -}}
{{- else -}}
{{- $zoneless = append $zoneless $name -}}
{{- end -}}
{{- if not (or $group.persistence.enabled $group.acknowledgeDataLossWithoutPersistence) -}}
{{- $problems = append $problems (printf "dataNodeGroups.%s has no volumes (persistence.enabled is false), so its data is lost with each pod: set persistence.enabled, or acknowledgeDataLossWithoutPersistence if you accept the loss" $name) -}}
{{- end -}}
{{- if and $group.persistence.existingClaim (gt (int $group.replicas) 1) -}}
{{- $problems = append $problems (printf "dataNodeGroups.%s has one existingClaim for %d nodes: set replicas to 1, and create one group for each claim" $name (int $group.replicas)) -}}
{{- end -}}
{{- end -}}
{{- if and .values.master.persistence.existingClaim (gt (int .values.master.replicas) 1) -}}
{{- $problems = append $problems (printf "master.persistence.existingClaim is one claim for %d masters: set master.replicas to 1, or leave it empty" (int .values.master.replicas)) -}}
{{- end -}}
{{- if lt (int $nodes) 1 -}}
{{- $problems = append $problems "there is no data node: set replicas to 1 or more in an enabled group of dataNodeGroups" -}}
{{- end -}}
{{- if and $zoned $zoneless -}}
{{- $problems = append $problems (printf "dataNodeGroups %s have a zone and %s have none, but zone awareness needs a zone in every group: set zone in all or in none" (join ", " $zoned) (join ", " $zoneless)) -}}
{{- end -}}
{{- if and $zoned (not $zoneless) (lt (len (uniq $zones)) 2) -}}
{{- $problems = append $problems (printf "all dataNodeGroups are in zone %s, so copies cannot be spread over zones: add a group in another zone, or leave zone empty" (first $zones)) -}}
{{- end -}}
{{- $_ := set .into "groups" $problems -}}
{{- end -}}

{{- define "diagon.validate.options" -}}
{{- $problems := list -}}
{{- if .values.ingress.enabled -}}
{{- if not .values.ingress.hosts -}}
{{- $problems = append $problems "ingress.enabled needs a host: set ingress.hosts, such as [{host: search.example.com}]" -}}
{{- end -}}
{{- $seen := dict -}}
{{- range .values.ingress.hosts -}}
{{- $host := .host -}}
{{- range (.paths | default (list (dict "path" "/"))) -}}
{{- $place := printf "%s%s" $host .path -}}
{{- if hasKey $seen $place -}}
{{- $problems = append $problems (printf "ingress.hosts contains %s twice: remove one" $place) -}}
{{- end -}}
{{- $_ := set $seen $place true -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $name, $route := .values.route -}}
{{- if and $route.enabled (not $route.parentRefs) -}}
{{- $problems = append $problems (printf "route.%s.enabled needs a gateway: set route.%s.parentRefs, such as [{name: public, namespace: gateways}]" $name $name) -}}
{{- end -}}
{{- end -}}
{{- range $place, $tag := dict "image.tag" .values.image.tag "master.image.tag" .values.master.image.tag "coordinator.image.tag" .values.coordinator.image.tag "dataNode.image.tag" .values.dataNode.image.tag -}}
{{- if eq $tag "latest" -}}
{{- $problems = append $problems (printf "%s is latest, so nodes of one role could run different versions after a restart: set a version" $place) -}}
{{- end -}}
{{- end -}}
{{- if and .values.rbac.readNodes (not .values.rbac.create) -}}
{{- $problems = append $problems "rbac.readNodes needs rbac.create: set rbac.create, or set readNodes to false and give the groups a zone" -}}
{{- end -}}
{{- if and .values.monitoring.serviceMonitor.enabled .values.monitoring.podMonitor.enabled -}}
{{- $problems = append $problems "monitoring.serviceMonitor and monitoring.podMonitor would both scrape every node: enable one of them" -}}
{{- end -}}
{{- $_ := set .into "options" $problems -}}
{{- end -}}

{{- define "diagon.validate.security" -}}
{{- $problems := list -}}
{{- $security := .root.Values.security -}}
{{- $certificates := $security.certificates -}}
{{- if $security.enabled -}}
{{- $existing := values $certificates.existingSecrets | compact -}}
{{- if and (eq $certificates.source "existing") (lt (len $existing) 3) -}}
{{- $problems = append $problems "security.certificates.source is existing, which needs a Secret for each role: set master, coordinator and dataNode in security.certificates.existingSecrets" -}}
{{- end -}}
{{- if and (ne $certificates.source "existing") $existing -}}
{{- $problems = append $problems (printf "security.certificates.existingSecrets contradicts the source %s: set security.certificates.source to existing" $certificates.source) -}}
{{- end -}}
{{- if and (ne $certificates.source "cert-manager") $certificates.issuerRef -}}
{{- $problems = append $problems (printf "security.certificates.issuerRef contradicts the source %s: set security.certificates.source to cert-manager" $certificates.source) -}}
{{- end -}}
{{- if and $security.http.existingSecret (not $security.http.tls) -}}
{{- $problems = append $problems "security.http.existingSecret needs security.http.tls: set tls, or leave the Secret empty" -}}
{{- end -}}
{{- if and (dig "clientCertificates" "existingSecret" "" $security.http) (not $security.http.tls) -}}
{{- $problems = append $problems "security.http.clientCertificates needs security.http.tls: set tls, or leave the Secret empty" -}}
{{- end -}}
{{- if and $security.http.existingSecret (not $security.http.hostname) -}}
{{- $problems = append $problems "security.http.existingSecret needs a name that its certificate contains: set security.http.hostname" -}}
{{- end -}}
{{- if and (include "diagon.security.needsJob" .root) (not .root.Values.rbac.create) -}}
{{- $problems = append $problems "the Job that creates Secrets needs rbac.create: set rbac.create, or set security.admin.existingSecret and another security.certificates.source" -}}
{{- end -}}
{{- end -}}
{{- $_ := set .into "security" $problems -}}
{{- end -}}
