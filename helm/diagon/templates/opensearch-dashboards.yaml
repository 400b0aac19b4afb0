{{- if .Values.opensearchDashboards.enabled }}
{{- $values := .Values.opensearchDashboards -}}
{{- $secure := .Values.security.enabled -}}
{{- $scheme := include "diagon.security.scheme" . -}}
{{- $port := int .Values.coordinator.service.port -}}
{{- $host := include "diagon.host" (dict "root" . "name" (include "diagon.restService" .)) -}}
{{- $name := printf "%s-dashboards" (include "diagon.fullname" .) -}}
{{- $metadata := dict "root" . "name" $name "component" "dashboards" -}}
{{- $role := dict -}}
{{- include "diagon.role" (dict "root" . "key" "coordinator" "into" $role) -}}
{{- $config := dict "server.host" "0.0.0.0" "path.data" "/tmp" "opensearch.hosts" (list (printf "%s://%s:%d" $scheme $host $port))
    "opensearch_security.enabled" $secure -}}
{{- if $secure -}}
{{- $config = merge $config (dict "opensearch.username" "kibanaserver" "opensearch.password" "${OPENSEARCH_PASSWORD}"
    "opensearch.requestHeadersAllowlist" (list "authorization" "securitytenant") "opensearch_security.multitenancy.enabled" true) -}}
{{- end -}}
{{- $config = mergeOverwrite $config $values.config | toYaml }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
data:
  opensearch_dashboards.yml: |
    {{- $config | nindent 4 }}
  dashboards-user.sh: |
    {{- .Files.Get "files/dashboards-user.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
spec:
  selector:
    {{- include "diagon.roleSelector" $metadata | nindent 4 }}
  ports:
    - name: http
      port: 5601
      targetPort: http
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "diagon.metadata" $metadata | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels:
      {{- include "diagon.roleSelector" $metadata | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "diagon.labels" $metadata | nindent 8 }}
      annotations:
        checksum/config: {{ sha256sum $config }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets:
        {{- include "diagon.pullSecrets" . | nindent 8 }}
      {{- end }}
      {{- $context := deepCopy ($role.podSecurityContext | default dict) }}
      {{- /* The files of the image belong to this user. OpenShift chooses its own. */}}
      {{- if $context.runAsUser }}{{ $_ := set $context "runAsUser" 1000 }}{{ end }}
      {{- range $field, $value := dict "securityContext" $context "nodeSelector" $role.nodeSelector "tolerations" $role.tolerations }}
      {{- with $value }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if $secure }}
      initContainers:
        # Only this container gets the password of admin. The coordinator's image has curl.
        - name: user
          image: {{ include "diagon.image" (dict "root" . "role" $role) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /user/dashboards-user.sh]
          env:
            - name: URL
              value: {{ $scheme }}://{{ include "diagon.security.hostname" . }}:{{ $port }}
            - name: HOST
              value: {{ $host }}
          securityContext:
            {{- toYaml $role.securityContext | nindent 12 }}
          resources:
            {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - name: user
              mountPath: /user
              readOnly: true
      {{- end }}
      containers:
        - name: dashboards
          image: {{ quote $values.image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/share/opensearch-dashboards/bin/opensearch-dashboards, --config, /etc/diagon/opensearch_dashboards.yml]
          {{- if $secure }}
          env:
            - name: NODE_EXTRA_CA_CERTS
              value: /etc/diagon/ca.crt
            - name: OPENSEARCH_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ include "diagon.security.dashboardsSecret" . }}
                  key: password
          {{- end }}
          ports:
            - name: http
              containerPort: 5601
              protocol: TCP
          {{- range $probe, $failures := dict "startupProbe" 30 "livenessProbe" 6 "readinessProbe" 3 }}
          {{ $probe }}:
            tcpSocket:
              port: http
            failureThreshold: {{ $failures }}
          {{- end }}
          securityContext:
            {{- toYaml $role.securityContext | nindent 12 }}
          resources:
            {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
      {{- /* A certificate of a public authority comes without ca.crt. */}}
      {{- $authority := dict "name" (include "diagon.security.restSecret" .) "optional" true "items" (list (dict "key" "ca.crt" "path" "ca.crt")) }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          projected:
            sources:
              - configMap:
                  name: {{ $name }}
              {{- if $secure }}
              - secret: {{ toJson $authority }}
        - name: user
          projected:
            sources:
              - configMap:
                  name: {{ $name }}
              - secret: {{ toJson $authority }}
              - secret:
                  name: {{ include "diagon.security.dashboardsSecret" . }}
                  items: [{key: password, path: password}]
              - secret:
                  name: {{ include "diagon.security.adminSecret" . }}
                  items: [{key: {{ quote .Values.security.admin.passwordKey }}, path: admin-password}]
              {{- end }}
{{- end }}
