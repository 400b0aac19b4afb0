{{/* The data volume of a pod whose StatefulSet has no claim template. Argument: persistence */}}
{{- define "diagon.dataVolume" -}}
{{- if not .enabled }}
- name: data
  emptyDir: {}
{{- else if .existingClaim }}
- name: data
  persistentVolumeClaim:
    claimName: {{ .existingClaim }}
{{- end }}
{{- end -}}

{{/* The claim templates of a StatefulSet. Their labels are immutable, so they contain no version. Arguments: dict root, role, component, group */}}
{{- define "diagon.claims" -}}
{{- $persistence := .role.persistence -}}
{{- if and $persistence.enabled (not $persistence.existingClaim) -}}
{{- if include "diagon.kubernetes.atLeast" (dict "root" .root "version" "1.27") }}
persistentVolumeClaimRetentionPolicy:
  {{- toYaml .role.persistentVolumeClaimRetentionPolicy | nindent 2 }}
{{- end }}
volumeClaimTemplates:
  - metadata:
      name: data
      labels:
        {{- include "diagon.roleSelector" . | nindent 8 }}
        {{- with $persistence.labels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $persistence.annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      accessModes:
        {{- toYaml $persistence.accessModes | nindent 8 }}
      {{- with default .root.Values.global.storageClass $persistence.storageClass }}
      storageClassName: {{ ternary "" . (eq . "-") | quote }}
      {{- end }}
      {{- with $persistence.volumeAttributesClassName }}
      volumeAttributesClassName: {{ . }}
      {{- end }}
      {{- with $persistence.selector }}
      selector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      resources:
        requests:
          storage: {{ $persistence.size | quote }}
{{- end -}}
{{- end -}}

{{/* The update settings of a StatefulSet. Arguments: dict root, role */}}
{{- define "diagon.statefulSetPolicy" -}}
podManagementPolicy: Parallel
revisionHistoryLimit: {{ .role.revisionHistoryLimit }}
{{- if include "diagon.kubernetes.atLeast" (dict "root" .root "version" "1.23") }}
minReadySeconds: {{ .role.minReadySeconds }}
{{- end }}
updateStrategy:
  {{- toYaml .role.updateStrategy | nindent 2 }}
{{- end -}}

{{/* Adds the ConfigMaps with the files of analyzers to the values of a group of data nodes. Without subPath, Kubernetes updates the files. Arguments: dict root, into */}}
{{- define "diagon.dictionaries" -}}
{{- $group := .into -}}
{{- range $directory, $configMap := .root.Values.dictionaries -}}
{{- $name := printf "dictionaries-%s" (sha256sum $directory | trunc 8) -}}
{{- $_ := set $group "extraVolumes" (append ($group.extraVolumes | default list) (dict "name" $name "configMap" (dict "name" $configMap))) -}}
{{- $mount := dict "name" $name "mountPath" (printf "/etc/diagon-dictionaries/%s" $directory) "readOnly" true -}}
{{- $_ := set $group "extraVolumeMounts" (append ($group.extraVolumeMounts | default list) $mount) -}}
{{- end -}}
{{- end -}}

{{/* Adds a projected volume at /etc/diagon-NAME to the values of a role, unless it has no sources. Arguments: dict name, sources, into */}}
{{- define "diagon.secretFiles" -}}
{{- if .sources -}}
{{- $volume := dict "name" .name "projected" (dict "sources" .sources) -}}
{{- $mount := dict "name" .name "mountPath" (printf "/etc/diagon-%s" .name) "readOnly" true -}}
{{- $_ := set .into "extraVolumes" (append (.into.extraVolumes | default list) $volume) -}}
{{- $_ := set .into "extraVolumeMounts" (append (.into.extraVolumeMounts | default list) $mount) -}}
{{- end -}}
{{- end -}}
