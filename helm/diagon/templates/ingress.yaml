{{- if .Values.ingress.enabled }}
{{- $scheme := include "diagon.security.scheme" . -}}
{{- $annotations := merge (dict) .Values.ingress.annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" (upper $scheme) "nginx.ingress.kubernetes.io/proxy-read-timeout" "3600") }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (include "diagon.fullname" .) "component" "coordinator" "annotations" $annotations) | nindent 2 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls:
    {{- tpl (toYaml .) $ | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ tpl .host $ | quote }}
      http:
        paths:
          {{- range .paths | default (list (dict "path" "/" "pathType" "Prefix")) }}
          - path: {{ .path }}
            pathType: {{ .pathType | default "Prefix" }}
            backend:
              service:
                name: {{ include "diagon.restService" $ }}
                port:
                  name: {{ $scheme }}
          {{- end }}
    {{- end }}
{{- end }}
