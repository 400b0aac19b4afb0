{{- /* A Job creates keys and the password, because a template would create new ones each time that a GitOps tool renders it. */ -}}
{{- if include "diagon.security.needsJob" . }}
{{- $fullname := include "diagon.fullname" . -}}
{{- $name := printf "%s-secrets" $fullname -}}
{{- $security := .Values.security -}}
{{- $role := dict -}}
{{- include "diagon.role" (dict "root" . "key" "coordinator" "into" $role) -}}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $metadata := dict "root" . "name" $name "component" "secrets" "annotations" $hook -}}
{{- $env := dict "PREFIX" $fullname "RELEASE" .Release.Name
    "API" (printf "https://kubernetes.default.svc/api/v1/namespaces/%s/secrets" .Release.Namespace) -}}
{{- $secrets := list -}}
{{- if not $security.admin.existingSecret -}}
{{- $_ := set $env "PASSWORD_KEY" $security.admin.passwordKey -}}
{{- $secrets = append $secrets (include "diagon.security.adminSecret" .) -}}
{{- end -}}
{{- if include "diagon.security.needsDashboardsPassword" . -}}
{{- $_ := set $env "DASHBOARDS" "true" -}}
{{- $secrets = append $secrets (include "diagon.security.dashboardsSecret" .) -}}
{{- end -}}
{{- with $security.certificates -}}
{{- if eq .source "job" -}}
{{- $env = merge $env (dict "AUTHORITIES" (join " " .authorities) "DAYS" (int .days) "REVISION" (int .revision) "NAMES" (include "diagon.security.restNames" $)) -}}
{{- range .authorities }}{{ $secrets = append $secrets (printf "%s-ca-%d" $fullname (int .)) }}{{ end -}}
{{- range list "master" "coordinator" "dataNode" }}{{ $secrets = append $secrets (include "diagon.security.nodeSecret" (dict "root" $ "key" .)) }}{{ end -}}
{{- end -}}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ join ", " $secrets }}]
    verbs: [get, patch]
  # Kubernetes cannot restrict this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
data:
  {{- range list "certificates.sh" "secrets.sh" }}
  {{ . }}: |
    {{- $.Files.Get (printf "files/%s" .) | trim | nindent 4 }}
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Helm orders hooks by weight. The Job needs the other objects. */}}
  {{- include "diagon.metadata" (merge (dict "annotations" (dict "helm.sh/hook-weight" "1")) $metadata) | nindent 2 }}
spec:
  backoffLimit: 1
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels:
        {{- include "diagon.labels" $metadata | nindent 8 }}
      {{- with $security.job.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets:
        {{- include "diagon.pullSecrets" . | nindent 8 }}
      {{- end }}
      {{- range $field, $value := dict "securityContext" $role.podSecurityContext "nodeSelector" $role.nodeSelector "tolerations" $role.tolerations }}
      {{- with $value }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
        - name: secrets
          # The coordinator's image has curl and openssl.
          image: {{ include "diagon.image" (dict "root" . "role" $role) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /scripts/secrets.sh]
          env:
            {{- range $variable, $value := $env }}
            - name: {{ $variable }}
              value: {{ quote $value }}
            {{- end }}
          {{- with $role.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with $security.job.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: scripts
              mountPath: /scripts
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: scripts
          configMap:
            name: {{ $name }}
        - name: tmp
          emptyDir:
            medium: Memory
{{- end }}
