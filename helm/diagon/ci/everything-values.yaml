# All options that can be combined.
global:
  imageRegistry: registry.example.com/mirror/
  imagePullSecrets: [regcred, {name: other}]
  storageClass: fast
nameOverride: search
commonLabels: {team: search}
commonAnnotations: {owner: search@example.com}
clusterName: books
clusterDomain: k8s.example
image:
  repositoryPrefix: diagon-search
  tag: 1.2.3
  pullPolicy: Always
defaults:
  podLabels: {tier: search}
  podAnnotations: {linkerd.io/inject: disabled}
  extraEnv:
    - {name: TZ, value: UTC}
  extraEnvFrom:
    - secretRef: {name: more}
  extraVolumes:
    - {name: synonyms, configMap: {name: synonyms}}
  extraVolumeMounts:
    - {name: synonyms, mountPath: /etc/synonyms}
  tolerations:
    - {key: search, operator: Exists}
  dnsConfig:
    options: [{name: ndots, value: "2"}]
  schedulerName: other
  runtimeClassName: gvisor
  tmpSizeLimit: 1Gi
master:
  replicas: 5
  antiAffinity: hard
  podDisruptionBudget: {maxUnavailable: 2}
  jvmOptions: [-Xlog:gc]
  priorityClassName: masters
  persistence:
    annotations: {backup: nightly}
    volumeAttributesClassName: gold
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  service:
    annotations: {a: b}
coordinator:
  image:
    digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  autoscaling:
    enabled: true
    targetMemoryUtilizationPercentage: 80
    behavior: {scaleDown: {stabilizationWindowSeconds: 600}}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  podDisruptionBudget: {maxUnavailable: 25%}
  service:
    type: LoadBalancer
    nodePort: 30920
    annotations: {lb: internal}
    loadBalancerClass: example.com/lb
    loadBalancerSourceRanges: [10.0.0.0/8]
    externalTrafficPolicy: Local
    trafficDistribution: PreferClose
dataNode:
  podLabels: {tier: data}
  updateStrategy: {type: OnDelete}
  nodeSelector: {disk: nvme}
  persistence:
    selector: {matchLabels: {disk: local}}
    storageClass: "-"
dataNodeGroups:
  hot:
    replicas: 2
    attributes: {temperature: hot}
    config: {diagon: {search: {threads: 8}}}
    resources:
      limits: {memory: 8Gi}
config:
  common:
    logging: {structured: {format: {console: ecs}}}
  master:
    diagon: {settings: {"[cluster.routing.allocation.disk.watermark.low]": 80%}}
dynamicConfig:
  logging: {level: {io.diagon: debug}}
dictionaries:
  analysis: words
  hunspell/de_DE: german
snapshots:
  enabled: true
  repository:
    settings: {bucket: backups, endpoint: "https://s3.example.com", path_style_access: true}
  existingSecret: backup-credentials
  policy:
    options: {indices: "logs-*"}
security:
  certificates:
    source: cert-manager
    days: 180
    extraNames: [search.example.com, 192.0.2.7]
  admin: {passwordKey: admin-password, reset: true}
  audit: {requests: writes}
  trustedProxies: [10.1.0.0/24]
  job:
    podAnnotations: {linkerd.io/inject: disabled}
ingress:
  enabled: true
  className: nginx
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 100m
  hosts:
    - host: "{{ .Release.Name }}.example.com"
    - host: api.example.com
      paths: [{path: /search, pathType: Prefix}, {path: /books/_search, pathType: Exact}]
  tls:
    - {secretName: search-tls, hosts: ["{{ .Release.Name }}.example.com"]}
route:
  main:
    enabled: true
    parentRefs: [{name: public, namespace: gateways}]
    hostnames: [search.example.com]
    timeouts: {request: 120s}
  internal:
    enabled: true
    parentRefs: [{name: private}]
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}
  metricsClients:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  egress:
    enabled: true
    extra:
      - to: [{ipBlock: {cidr: 10.1.0.0/16}}]
rbac:
  readNodes: true
serviceAccounts:
  dataNode:
    annotations: {role: arn}
priorityClasses:
  create: true
tests:
  annotations: {a: b}
  resources: {limits: {memory: 64Mi}}
  tolerations: [{operator: Exists}]
  nodeSelector: {disk: nvme}
monitoring:
  compatibility:
    enabled: true
  annotations:
    enabled: true
  serviceMonitor:
    enabled: true
    namespace: watch
    additionalLabels: {release: prometheus}
    interval: 15s
    scrapeTimeout: 10s
    relabelings: [{targetLabel: region, replacement: north}]
    metricRelabelings: [{action: labeldrop, regex: pod}]
  dashboards:
    enabled: true
    namespace: watch
    annotations: {grafana_folder: Diagon}
    grafanaOperator:
      enabled: true
      allowCrossNamespaceImport: true
  alerts:
    enabled: true
    namespace: watch
    additionalLabels: {release: prometheus}
    additionalAlertLabels: {team: search}
    runbookBaseUrl: https://runbooks.example.com/diagon/
    disabled: {DiagonClusterYellow: true}
    overrides: {DiagonClusterRed: {for: 5m, severity: warning}}
opensearchDashboards:
  enabled: true
  config: {server.name: search}
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: '{{ include "diagon.fullname" . }}-more'
    data: {a: b}
  - |
    apiVersion: v1
    kind: Secret
    metadata:
      name: {{ .Release.Name }}-text
    stringData: {a: b}
