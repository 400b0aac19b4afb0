{{- if .Values.tests.enabled }}
{{- $name := printf "%s-test" (include "diagon.fullname" .) -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
{{- $role := dict -}}
{{- include "diagon.role" (dict "root" . "key" "coordinator" "into" $role) -}}
{{- $scheme := include "diagon.security.scheme" . -}}
# Not a hook, because `helm test --logs` expects every hook to be a pod.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $name "component" "test") | nindent 2 }}
data:
  smoke-test.sh: |
    {{- .Files.Get "files/smoke-test.sh" | nindent 4 }}
---
apiVersion: v1
kind: Pod
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $name "component" "test" "annotations" (merge (dict) $hook .Values.tests.annotations)) | nindent 2 }}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  automountServiceAccountToken: false
  {{- with .Values.global.imagePullSecrets }}
  imagePullSecrets:
    {{- include "diagon.pullSecrets" . | nindent 4 }}
  {{- end }}
  {{- with $role.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tests.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tests.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      # The coordinator's image has curl, and the Kubernetes nodes can pull it.
      image: {{ include "diagon.image" (dict "root" . "role" $role) | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [bash, /test/smoke-test.sh]
      env:
        - name: URL
          value: {{ $scheme }}://{{ include "diagon.security.hostname" . }}:{{ .Values.coordinator.service.port }}
        - name: HOST
          value: {{ include "diagon.host" (dict "root" . "name" (include "diagon.restService" .)) }}
      {{- with $role.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tests.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - name: test
          mountPath: /test
          readOnly: true
  volumes:
    - name: test
      projected:
        sources:
          - configMap:
              name: {{ $name }}
          {{- if .Values.security.enabled }}
          - secret:
              name: {{ include "diagon.security.adminSecret" . }}
              items: [{key: {{ quote .Values.security.admin.passwordKey }}, path: password}]
          {{- end }}
          {{- if eq $scheme "https" }}
          # A certificate of a public authority comes without ca.crt.
          - secret:
              name: {{ include "diagon.security.restSecret" . }}
              items: [{key: ca.crt, path: ca.crt}]
              optional: true
          {{- end }}
{{- end }}
