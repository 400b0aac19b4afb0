{{- $groups := dict -}}
{{- include "diagon.groups" (dict "root" . "into" $groups) -}}
{{- $service := printf "%s-data-headless" (include "diagon.fullname" .) -}}
{{- range $group, $role := $groups }}
{{- $name := printf "%s-data-%s" (include "diagon.fullname" $) $group -}}
{{- $labels := dict -}}
{{- with $role.zone }}{{ $_ := set $labels "topology.kubernetes.io/zone" . }}{{ end -}}
{{- range $attribute, $value := $role.attributes }}{{ $_ := set $labels (printf "diagon.io/attribute.%s" $attribute) $value }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" $name "component" "data-node" "group" $group) | nindent 2 }}
spec:
  serviceName: {{ $service }}
  replicas: {{ $role.replicas }}
  {{- include "diagon.statefulSetPolicy" (dict "root" $ "role" $role) | nindent 2 }}
  selector:
    matchLabels:
      {{- include "diagon.roleSelector" (dict "root" $ "component" "data-node" "group" $group) | nindent 6 }}
  template:
    {{- include "diagon.podTemplate" (dict
      "root" $ "role" $role "key" "dataNode" "component" "data-node" "group" $group "config" $name "data" true "labels" $labels
      "checksum" (include "diagon.config" (dict "root" $ "key" "dataNode" "values" $role) | sha256sum)
      "grace" $role.livenessGracePeriodSeconds
      "lifecycle" (include "diagon.preStop" $ | fromYaml)
      "ports" (dict "grpc" 9400 "http" 9401)) | nindent 4 }}
  {{- with include "diagon.claims" (dict "root" $ "role" $role "component" "data-node" "group" $group) | trim }}
  {{- . | nindent 2 }}
  {{- end }}
---
{{- end }}
apiVersion: v1
kind: Service
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $service "component" "data-node"
    "labels" (dict "diagon.io/metrics" "true") "annotations" .Values.dataNode.service.annotations) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "diagon.roleSelector" (dict "root" . "component" "data-node") | nindent 4 }}
  ports:
    - name: grpc
      port: 9400
      targetPort: grpc
      protocol: TCP
    - name: http
      port: 9401
      targetPort: http
      protocol: TCP

{{/*
Blocks until the node has handed over its primaries or, if it was scaled down, until all of its copies have moved to other nodes. The node accepts this
request only on the loopback interface, which an httpGet hook cannot reach. The image has no curl.
*/}}
{{- define "diagon.preStop" -}}
preStop:
  exec:
    command:
      - bash
      - -c
      - |
        exec 3<>/dev/tcp/127.0.0.1/9401
        printf 'GET /shutdown HTTP/1.0\r\nX-Diagon-Shutdown: pre-stop\r\n\r\n' >&3
        read -r _ status _ <&3 && cat <&3 && [ "$status" = 200 ]
{{- end -}}
