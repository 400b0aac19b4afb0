{{- $certificates := .Values.security.certificates -}}
{{- if and .Values.security.enabled (eq $certificates.source "cert-manager") }}
{{- $fullname := include "diagon.fullname" . -}}
{{- $issuer := $certificates.issuerRef | default (dict "name" (printf "%s-ca" $fullname)) -}}
{{- if not $certificates.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" (printf "%s-self-signed" $fullname)) | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $issuer.name) | nindent 2 }}
spec:
  secretName: {{ $issuer.name }}
  isCA: true
  commonName: {{ $issuer.name }}
  duration: 87600h
  # A renewed authority keeps its key, so nodes with old and new certificates accept each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef:
    name: {{ $fullname }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "diagon.metadata" (dict "root" . "name" $issuer.name) | nindent 2 }}
spec:
  ca:
    secretName: {{ $issuer.name }}
{{- end }}
{{- range $key, $component := dict "master" "master" "coordinator" "coordinator" "dataNode" "data-node" }}
{{- $name := include "diagon.security.nodeSecret" (dict "root" $ "key" $key) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "diagon.metadata" (dict "root" $ "name" $name "component" $component) | nindent 2 }}
spec:
  secretName: {{ $name }}
  commonName: {{ $component }}
  subject:
    organizationalUnits: [diagon-{{ $component }}]
  {{- if eq $key "coordinator" }}
  {{- $hosts := list "localhost" }}
  {{- $addresses := list "127.0.0.1" }}
  {{- range include "diagon.security.restNames" $ | splitList " " }}
  {{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $hosts = append $hosts . }}{{ end }}
  {{- end }}
  dnsNames: {{ toJson $hosts }}
  ipAddresses: {{ toJson $addresses }}
  {{- else }}
  dnsNames: [diagon-{{ $component }}]
  {{- end }}
  duration: {{ mul $certificates.days 24 }}h
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- end }}
{{- end }}
