# The comment above each key describes it. README.md has the same text as a table.

global:
  # -- Registry of all images, including those of a parent chart. Overrides `image.registry`
  imageRegistry: ""
  # -- Names of image pull secrets
  imagePullSecrets: []
  # -- Default storage class of all volumes. `-` means the empty class, which disables dynamic provisioning
  storageClass: ""

# -- Replaces the chart's name in object names
nameOverride: ""
# -- Replaces the release and chart name in object names. At most 30 characters
fullnameOverride: ""
# -- Labels of all objects
commonLabels: {}
# -- Annotations of all objects
commonAnnotations: {}

# -- Name of the search cluster in `GET /` and in metrics. Default: the full name of the release
clusterName: ""
# -- Finishes an [upgrade](../../docs/guides/operations/upgrade.md): the cluster takes this feature level when all nodes support it. 0 leaves the level as it is
featureLevel: 0
# -- DNS domain of the Kubernetes cluster
clusterDomain: cluster.local

image:
  # -- Registry of the three images
  registry: ""
  # -- Path before the name of each image, such as `search/`
  repositoryPrefix: ""
  # -- Tag of the three images. Default: the chart's appVersion
  tag: ""
  # -- Image pull policy
  pullPolicy: IfNotPresent

# Requests and limits of roles that set no others. Without CPU requests, other pods can take the CPU from the nodes. Without a memory limit, each node
# sizes itself as if it had the whole machine. With these values, the cluster fits on three Kubernetes nodes of 4 GiB, or on one of 8 GiB.
# If `resources` of `defaults`, a role or a group sets CPU or memory, it replaces the CPU or memory values here. null removes a default.
defaultResources:
  # -- Default requests and limits of masters
  master:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 768Mi}
  # -- Default requests and limits of coordinators
  coordinator:
    requests: {cpu: 200m, memory: 1Gi}
    limits: {memory: 1536Mi}
  # -- Default requests and limits of data nodes
  dataNode:
    requests: {cpu: 300m, memory: 1Gi}
    limits: {memory: 1536Mi}

# Defaults of all pods. `master`, `coordinator`, `dataNode` and each group of data nodes accept the same keys. The most specific value wins, maps are
# merged, and null removes a key.
defaults:
  # -- Labels of pods
  podLabels: {}
  # -- Annotations of pods
  podAnnotations: {}
  # -- Security context of pods. It complies with the *restricted* Pod Security Standard. On OpenShift, set `runAsUser: null`, `runAsGroup: null`, `fsGroup: null`
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  # -- Security context of containers
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    runAsNonRoot: true
    capabilities:
      drop: [ALL]
  # -- Requests and limits; override `defaultResources`. The memory limit determines the size of the heap and of the engine's memory
  resources: {}
  # -- Additional JVM options, one per string
  jvmOptions: []
  # -- Additional environment variables
  extraEnv: []
  # -- Secrets and ConfigMaps whose keys become environment variables
  extraEnvFrom: []
  # -- Additional volumes
  extraVolumes: []
  # -- Mounts of the additional volumes
  extraVolumeMounts: []
  # -- Containers that run before the node starts
  initContainers: []
  # -- Additional containers in the pod
  sidecars: []
  # -- Size limit of /tmp, an emptyDir
  tmpSizeLimit: 512Mi
  # -- Labels that the Kubernetes node must have
  nodeSelector: {}
  # -- Tolerations
  tolerations: []
  # -- Whether pods of the same role may share a Kubernetes node: `soft` avoids it, `hard` forbids it, `none` allows it
  antiAffinity: soft
  # -- Affinity. Replaces the rules of `antiAffinity`
  affinity: {}
  # -- Topology spread constraints. A constraint without a labelSelector selects the pods of the role
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
  # -- Priority class
  priorityClassName: ""
  # -- Scheduler, if not the default one
  schedulerName: ""
  # -- Runtime class
  runtimeClassName: ""
  # -- DNS configuration of pods
  dnsConfig: {}
  # -- Number of old revisions to keep
  revisionHistoryLimit: 5
  # -- Seconds that a pod must be ready before the next one is replaced (for StatefulSets, Kubernetes 1.23 and later)
  minReadySeconds: 5
  # -- Succeeds when the process runs. It does not wait for shards or for the cluster
  startupProbe:
    httpGet:
      path: /actuator/health/liveness
      port: http
    periodSeconds: 2
    timeoutSeconds: 5
    failureThreshold: 300
  # -- Succeeds while the process answers, whatever the state of the cluster. A process that hangs is restarted after two minutes
  livenessProbe:
    httpGet:
      path: /actuator/health/liveness
      port: http
    periodSeconds: 10
    timeoutSeconds: 10
    failureThreshold: 12
  # -- Succeeds when the node is in the cluster and can serve, whatever the health of the cluster. A node that does not answer for a minute gets no requests
  readinessProbe:
    httpGet:
      path: /actuator/health/readiness
      port: http
    periodSeconds: 2
    timeoutSeconds: 5
    failureThreshold: 12

master:
  # -- Number of masters: an odd number. A majority must be alive. To change it, see docs/guides/operations/scale.md
  replicas: 3
  # -- Only while `replicas` changes: the smaller one of the old and the new number. The other masters wait until they are added. 0: all
  peers: 0
  image:
    # -- Image of masters
    repository: diagon-master
    # -- Tag of this image. Overrides `image.tag`
    tag: ""
    # -- Digest of this image. Overrides all tags
    digest: ""
  # -- Seconds between SIGTERM and SIGKILL. A leader makes another master the leader first
  terminationGracePeriodSeconds: 60
  # -- `RollingUpdate` (one by one) or `OnDelete`
  updateStrategy:
    type: RollingUpdate
  persistence:
    # -- Volumes for the cluster state. Without them, it is lost with the pods
    enabled: true
    # -- Size of a volume. A master writes little, but needs fast fsync
    size: 4Gi
    # -- Storage class. `-` means the empty class
    storageClass: ""
    # -- Access modes
    accessModes: [ReadWriteOnce]
    # -- Annotations of the claims
    annotations: {}
    # -- Labels of the claims
    labels: {}
    # -- Selects existing volumes
    selector: {}
    # -- Volume attributes class (Kubernetes 1.31 and later)
    volumeAttributesClassName: ""
    # -- Existing claim. Only with one replica
    existingClaim: ""
  persistentVolumeClaimRetentionPolicy:
    # -- What happens to the claims when the StatefulSet is deleted: `Retain` or `Delete` (Kubernetes 1.27 and later; before, always `Retain`)
    whenDeleted: Retain
    # -- What happens to the claims of pods that are scaled down
    whenScaled: Retain
  podDisruptionBudget:
    # -- Create a PodDisruptionBudget if there is more than one replica
    enabled: true
    # -- Masters that may be evicted at the same time
    maxUnavailable: 1
  service:
    # -- Annotations of the headless service
    annotations: {}

coordinator:
  # -- Number of coordinators, unless autoscaling is enabled
  replicas: 2
  image:
    # -- Image of coordinators
    repository: diagon-coordinator
    # -- Tag of this image. Overrides `image.tag`
    tag: ""
    # -- Digest of this image. Overrides all tags
    digest: ""
  autoscaling:
    # -- Create a HorizontalPodAutoscaler. It needs resource requests for the metrics below
    enabled: false
    # -- Minimum number of coordinators
    minReplicas: 2
    # -- Maximum number of coordinators
    maxReplicas: 10
    # -- Target CPU use in percent of the request. 0 disables it
    targetCPUUtilizationPercentage: 70
    # -- Target memory use in percent of the request. 0 disables it
    targetMemoryUtilizationPercentage: 0
    # -- Additional metrics
    metrics: []
    # -- Scaling behavior
    behavior: {}
  # -- Disk space for the joins, sorts and groups of SQL and PPL, in an emptyDir. A query that needs more gets status 429. Request enough `ephemeral-storage` in `resources`
  spillSize: 10GB
  # -- Seconds that a coordinator keeps serving after its pod is terminated, until load balancers no longer use it
  drainSeconds: 10
  # -- Seconds until SIGKILL. Must be longer than `drainSeconds` plus the longest request
  terminationGracePeriodSeconds: 60
  # -- Update strategy. By default, a new coordinator is ready before an old one stops
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  podDisruptionBudget:
    # -- Create a PodDisruptionBudget if there is more than one replica
    enabled: true
    # -- Coordinators that may be evicted at the same time, as a number or a percentage
    maxUnavailable: 1
  service:
    # -- `ClusterIP`, `NodePort` or `LoadBalancer`
    type: ClusterIP
    # -- Port of the REST API
    port: 9200
    # -- Port on the Kubernetes nodes, for `NodePort` and `LoadBalancer`. 0 lets Kubernetes choose
    nodePort: 0
    # -- Annotations
    annotations: {}
    # -- Load balancer class (Kubernetes 1.22 and later)
    loadBalancerClass: ""
    # -- Client addresses that the load balancer accepts
    loadBalancerSourceRanges: []
    # -- `Cluster` or `Local`, for `NodePort` and `LoadBalancer`. Empty: the default of Kubernetes
    externalTrafficPolicy: ""
    # -- `PreferClose` keeps requests in their zone (Kubernetes 1.31 and later)
    trafficDistribution: ""

# Values of all data nodes. The values of a group override them.
dataNode:
  image:
    # -- Image of data nodes
    repository: diagon-datanode
    # -- Tag of this image. Overrides `image.tag`
    tag: ""
    # -- Digest of this image. Overrides all tags
    digest: ""
  # -- Seconds until SIGKILL. Must be long enough to hand over all primaries, and to move all copies when the node is scaled down
  terminationGracePeriodSeconds: 3600
  # -- How long a data node that restarts waits for the master's permission to shut down
  shutdownTimeout: 300s
  # -- `RollingUpdate` (one by one) or `OnDelete`
  updateStrategy:
    type: RollingUpdate
  # -- Seconds until SIGKILL after a failed liveness probe (Kubernetes 1.25 and later)
  livenessGracePeriodSeconds: 30
  # -- Must be true if `persistence.enabled` is false, because the data is then lost with each pod
  acknowledgeDataLossWithoutPersistence: false
  persistence:
    # -- Volumes for shards
    enabled: true
    # -- Size of a volume
    size: 100Gi
    # -- Storage class. `-` means the empty class
    storageClass: ""
    # -- Access modes
    accessModes: [ReadWriteOnce]
    # -- Annotations of the claims
    annotations: {}
    # -- Labels of the claims
    labels: {}
    # -- Selects existing volumes
    selector: {}
    # -- Volume attributes class (Kubernetes 1.31 and later)
    volumeAttributesClassName: ""
    # -- Existing claim. Only in a group with one replica
    existingClaim: ""
  persistentVolumeClaimRetentionPolicy:
    # -- What happens to the claims when the StatefulSet is deleted: `Retain` or `Delete` (Kubernetes 1.27 and later; before, always `Retain`)
    whenDeleted: Retain
    # -- What happens to the claims of pods that are scaled down
    whenScaled: Retain
  podDisruptionBudget:
    # -- Create one PodDisruptionBudget for all groups if there is more than one data node
    enabled: true
    # -- Data nodes of all groups that may be evicted at the same time
    maxUnavailable: 1
  service:
    # -- Annotations of the headless service
    annotations: {}

# -- Groups of data nodes by name (at most 16 characters). null or `enabled: false` removes a group.
# A group accepts `replicas`, `zone`, `pinToZone` (default true: its pods run only on Kubernetes nodes in that zone), `attributes` (node attributes for
# allocation filters and awareness), `config`, and all keys of `dataNode` and `defaults`
dataNodeGroups:
  default:
    replicas: 3

# Search nodes hold only search replicas. They have the image, the certificate and the ServiceAccount of data nodes. These values override those of
# `dataNode`, and accept all keys of `defaults`. See docs/guides/object-storage.md.
searchNodes:
  # -- Run search nodes. They serve indices with a remote store and with `index.number_of_search_replicas` or `index.auto_expand_search_replicas`
  enabled: false
  # -- Number of search nodes, unless autoscaling is enabled
  replicas: 2
  # -- Size of the file cache, in an emptyDir. Running requests may exceed it by half, or by 512MB if that is more. Request enough `ephemeral-storage` in `resources`
  fileCacheSize: 10GB
  autoscaling:
    # -- Create a HorizontalPodAutoscaler. With `index.auto_expand_search_replicas: 0-all`, each new node gets a copy of each shard
    enabled: false
    # -- Minimum number of search nodes
    minReplicas: 2
    # -- Maximum number of search nodes
    maxReplicas: 10
    # -- Target CPU use in percent of the request. 0 disables it
    targetCPUUtilizationPercentage: 70
    # -- Additional metrics
    metrics: []
    # -- Scaling behavior
    behavior: {}
  # -- Seconds that a new search node has to open its search replicas before an old one stops
  minReadySeconds: 10
  # -- Seconds until SIGKILL. A search node moves no data before it stops
  terminationGracePeriodSeconds: 60
  # -- Update strategy. By default, a new search node is ready before an old one stops
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  podDisruptionBudget:
    # -- Create a PodDisruptionBudget if there is more than one replica
    enabled: true
    # -- Search nodes that may be evicted at the same time, as a number or a percentage
    maxUnavailable: 1
  # -- Configuration of search nodes. Overrides `config.dataNode`
  config: {}

# Spring Boot configuration of the nodes; overrides what the chart sets. Use nested keys, not dotted ones. A change restarts the pods of the role.
config:
  # -- Configuration of all nodes
  common: {}
  # -- Configuration of masters, such as `diagon: {settings: {"[cluster.routing.allocation.disk.watermark.low]": 80%}}`
  master: {}
  # -- Configuration of coordinators
  coordinator: {}
  # -- Configuration of data nodes
  dataNode: {}
# -- Configuration that all nodes apply without a restart, such as `logging: {level: {io.diagon: debug}}`
dynamicConfig: {}

# -- ConfigMaps with the files of analyzers, by directory. With `{analysis: words}`, `synonyms_path: analysis/de.txt` is the key `de.txt` of the ConfigMap `words`
dictionaries: {}

# The elected master registers the repository. See docs/guides/object-storage.md.
remoteStore:
  # -- Register a repository that new indices upload to. Existing indices do not change. Keep it enabled while an index uses the repository
  enabled: false
  # -- Name of the repository
  name: remote-store
  repository:
    # -- `s3`, `azure`, `gcs` or `fs`. For `azure` and `gcs`, the image of the data nodes needs the module
    type: s3
    # -- Settings of the repository, such as `{bucket: indices, base_path: search, region: eu-west-1}`
    settings: {}
  # -- Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY` (`s3`), `AZURE_STORAGE_CONNECTION_STRING` (`azure`) or `credentials.json` (`gcs`). Default: that of `snapshots`, or the identity of the data nodes' ServiceAccount
  existingSecret: ""
  # -- For `fs`: claim of a volume that all data nodes and search nodes can mount (`ReadWriteMany`)
  existingClaim: ""

# Coordinators store the repository and the policy when they start. See docs/guides/operations/snapshots.md.
snapshots:
  # -- Register a repository and take snapshots into it
  enabled: false
  # -- Name of the repository and of the policy. With the name of `remoteStore`, snapshots use that repository and share its files
  name: backup
  repository:
    # -- `s3`, `azure`, `gcs` or `fs`. For `azure` and `gcs`, the image of the data nodes needs the module
    type: s3
    # -- Settings of the repository, such as `{bucket: backups, base_path: search, region: eu-west-1}`
    settings: {}
  # -- Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY` (`s3`), `AZURE_STORAGE_CONNECTION_STRING` (`azure`) or `credentials.json` (`gcs`). Default: the identity of the data nodes' ServiceAccount
  existingSecret: ""
  # -- For `fs`: claim of a volume that all data nodes can mount (`ReadWriteMany`)
  existingClaim: ""
  policy:
    # -- Take snapshots by this policy. Only one cluster may write to a repository
    enabled: true
    # -- When a snapshot begins, as a cron expression in UTC
    schedule: 0 * * * *
    # -- Which snapshots are deleted: `max_age`, `max_count`, and `min_count` that always stay. Helm keeps each default unless you set it to `null`
    retention: {max_age: 14d, min_count: 24}
    # -- Options of each snapshot, such as `{indices: "logs-*"}`. Default: all indices, the global state and, with security, users and roles
    options: {}

security:
  # -- TLS between all nodes and for the REST API, logins and the audit log. To change it, you must stop the cluster
  enabled: true
  certificates:
    # -- Who creates the certificates of the nodes: `job` (a hook of this chart), `cert-manager`, or `existing` (you)
    source: job
    # -- Days that a certificate is valid. After two thirds of them, cert-manager or the next `helm upgrade` renews it. With 90 or fewer, the expiry alert
    # fires first
    days: 825
    # -- Additional host names and addresses of the REST API. The certificate always has localhost and the names of the service
    extraNames: []
    # -- For `job`: change this number to renew the certificates now
    revision: 1
    # -- For `job`: numbers of the certificate authorities, each in a Secret `<fullname>-ca-<number>`. The first one signs, and nodes trust all
    authorities: [1]
    # -- For `cert-manager`: an issuer that only this cluster uses, such as `{name: search, kind: Issuer}`. Default: the chart creates one
    issuerRef: {}
    # -- For `existing`: Secrets with `tls.key`, `tls.crt` and `ca.crt`. The subjects need `OU=diagon-master`, `OU=diagon-coordinator` and `OU=diagon-data-node`
    existingSecrets:
      master: ""
      coordinator: ""
      dataNode: ""
  http:
    # -- TLS for the REST API. Turn it off only if a service mesh encrypts the traffic
    tls: true
    # -- Secret with another certificate for the REST API: `tls.key`, `tls.crt` and, unless its authority is public, `ca.crt`
    existingSecret: ""
    # -- Name that `helm test` and gateways expect in the certificate. Required with `existingSecret`. Default: the name of the service
    hostname: ""
    clientCertificates:
      # -- Secret with the authorities whose certificates can log in, see docs/guides/security.md. Coordinators read it when they start
      existingSecret: ""
      # -- Key of the authorities in the Secret. Pods get no other key
      key: ca.crt
    backendTLSPolicy:
      # -- With a `route`, create a BackendTLSPolicy, so that the gateway connects with TLS
      enabled: true
      # -- API version of the BackendTLSPolicy. Before Gateway API 1.4: `gateway.networking.k8s.io/v1alpha3`
      apiVersion: gateway.networking.k8s.io/v1
      # -- Authorities that the gateway trusts, such as `{wellKnownCACertificates: System}`. Default: `ca.crt` in the Secret of the certificate
      validation: {}
  admin:
    # -- Secret with the first password of the user `admin`. Default: a hook creates `<fullname>-admin` with a random one
    existingSecret: ""
    # -- Key of the password in the Secret
    passwordKey: password
    # -- Restore the user `admin` with the password of the Secret whenever a coordinator starts
    reset: false
  audit:
    # -- Permitted requests that coordinators log: `admin`, `writes` or `all`. They always log failed logins and refused requests
    requests: admin
  # -- Networks of proxies whose `X-Forwarded-For` coordinators trust, such as `10.1.0.0/24`
  trustedProxies: []
  job:
    # -- Annotations of the pod that creates Secrets, such as `linkerd.io/inject: disabled`. It has the node selector and the tolerations of coordinators
    podAnnotations: {}
    # -- Requests and limits of this pod
    resources:
      requests: {cpu: 50m, memory: 64Mi}
      limits: {memory: 64Mi}

ingress:
  # -- Create an Ingress for the coordinators
  enabled: false
  # -- Ingress class
  className: ""
  # -- Annotations. The limits of the proxy must allow bulk requests. For nginx: `nginx.ingress.kubernetes.io/proxy-body-size: 100m`.
  # `nginx.ingress.kubernetes.io/proxy-read-timeout` is an hour by default
  annotations: {}
  # -- Hosts, such as `{host: search.example.com, paths: [{path: /, pathType: Prefix}]}`. Default path: `/`
  hosts: []
  # -- TLS at the ingress, such as `{secretName: search-tls, hosts: [search.example.com]}`
  tls: []

route:
  main:
    # -- Create a Gateway API HTTPRoute for the coordinators
    enabled: false
    # -- API version of the HTTPRoute
    apiVersion: gateway.networking.k8s.io/v1
    # -- Annotations
    annotations: {}
    # -- Labels
    labels: {}
    # -- Gateways, such as `{name: public, namespace: gateways}`
    parentRefs: []
    # -- Host names
    hostnames: []
    # -- Matches
    matches:
      - path:
          type: PathPrefix
          value: /
    # -- Filters
    filters: []
    # -- Timeouts, such as `{request: 120s}`
    timeouts: {}

opensearchDashboards:
  # -- Run OpenSearch Dashboards, as the service `<fullname>-dashboards` on port 5601. It has the security context, node selector and tolerations of coordinators
  enabled: false
  # -- Its image, with the registry
  image: opensearchproject/opensearch-dashboards:3.8.0
  # -- Number of pods
  replicas: 1
  # -- Requests and limits
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1Gi}
  # -- Secret whose key `password` is that of the user `kibanaserver`. Default: a random password in `<fullname>-dashboards`
  existingSecret: ""
  # -- Settings of `opensearch_dashboards.yml`, by their dotted names. They override those of the chart
  config: {}

# -- Logins for cross-cluster search, by name: `urls`, `tokenSecret` (key `token`), `caSecret` (key `ca.crt`), and the NetworkPolicy `peers` for egress
remoteClusters: {}

notifications:
  # -- Logins at mail servers: `host`, `username`, `passwordSecret` (key `password`), and optionally the name of an `account`
  smtpLogins: []

networkPolicy:
  # -- Create NetworkPolicies. They allow only traffic between the nodes, from clients to the coordinators, and from Prometheus to the metrics
  enabled: true
  # -- Clients of the REST API, as NetworkPolicy peers. Empty: all
  clients: []
  # -- Clients that may read metrics, as NetworkPolicy peers. Metrics need no login. Empty: all
  metricsClients: []
  egress:
    # -- Restrict outgoing connections to the pods of the release, DNS and the Kubernetes API
    enabled: false
    # -- Ports of the Kubernetes API
    kubernetesApiPorts: [443, 6443]
    # -- Additional egress rules
    extra: []

rbac:
  # -- Create the Roles and RoleBindings that pods need to read from the Kubernetes API
  create: true
  # -- Let data nodes without a configured zone read the zone of their Kubernetes node, and enable zone awareness. Creates a ClusterRole
  readNodes: false

serviceAccounts:
  master:
    # -- Create a ServiceAccount for masters
    create: true
    # -- Mount its token. Without it, `dynamicConfig` has no effect, and data nodes know neither their labels nor whether they are scaled down
    automountToken: true
    # -- Name. Default: the full name of the role
    name: ""
    # -- Annotations
    annotations: {}
  coordinator:
    # -- Create a ServiceAccount for coordinators
    create: true
    # -- Mount its token. Without it, `dynamicConfig` has no effect, and data nodes know neither their labels nor whether they are scaled down
    automountToken: true
    # -- Name. Default: the full name of the role
    name: ""
    # -- Annotations
    annotations: {}
  dataNode:
    # -- Create a ServiceAccount for data nodes
    create: true
    # -- Mount its token. Without it, `dynamicConfig` has no effect, and data nodes know neither their labels nor whether they are scaled down
    automountToken: true
    # -- Name. Default: the full name of the role
    name: ""
    # -- Annotations
    annotations: {}

priorityClasses:
  # -- Create the priority classes `<fullname>-master` and `<fullname>-node` for pods without a `priorityClassName`. Needs permission to create cluster-wide objects
  create: false
  # -- Priority of masters
  masterValue: 1000100
  # -- Priority of coordinators and data nodes
  nodeValue: 1000000

tests:
  # -- Create the pod of `helm test`, which logs in, writes, searches, aggregates and deletes through the coordinators
  enabled: true
  # -- Annotations of the test pod
  annotations: {}
  # -- Requests and limits of the test pod
  resources: {}
  # -- Tolerations of the test pod
  tolerations: []
  # -- Node selector of the test pod
  nodeSelector: {}

monitoring:
  # Enable at most one of serviceMonitor and podMonitor. Dashboards and alerts cover all clusters in one Grafana and Prometheus: enable them in one
  # release only.
  compatibility:
    # -- Also scrape the metrics of coordinators and data nodes under the names of OpenSearch's exporter
    enabled: false
  annotations:
    # -- Annotate pods with `prometheus.io/scrape`, `port` and `path`, for a Prometheus that finds its targets by annotations
    enabled: false
  serviceMonitor:
    # -- Create a ServiceMonitor. Needs the Prometheus operator. Not together with `podMonitor`
    enabled: false
    # -- Namespace of the ServiceMonitor. Default: that of the release
    namespace: ""
    # -- Labels by which Prometheus selects it, such as `release: kube-prometheus-stack`
    additionalLabels: {}
    # -- Scrape interval. Default: that of Prometheus
    interval: ""
    # -- Scrape timeout. Default: that of Prometheus
    scrapeTimeout: ""
    # -- Additional relabelings of targets, after those of the chart
    relabelings: []
    # -- Relabelings of samples
    metricRelabelings: []
  podMonitor:
    # -- Create a PodMonitor. Needs the Prometheus operator. Not together with `serviceMonitor`
    enabled: false
    # -- Namespace of the PodMonitor. Default: that of the release
    namespace: ""
    # -- Labels by which Prometheus selects it
    additionalLabels: {}
    # -- Scrape interval. Default: that of Prometheus
    interval: ""
    # -- Scrape timeout. Default: that of Prometheus
    scrapeTimeout: ""
    # -- Additional relabelings of targets, after those of the chart
    relabelings: []
    # -- Relabelings of samples
    metricRelabelings: []
  dashboards:
    # -- Create a ConfigMap for each Grafana dashboard
    enabled: false
    # -- Namespace of the ConfigMaps. Default: that of the release. By default, Grafana's sidecar searches only its own namespace
    namespace: ""
    # -- Labels by which Grafana's sidecar finds the ConfigMaps
    labels:
      grafana_dashboard: "1"
    # -- Annotations of the ConfigMaps, such as `grafana_folder: Diagon`
    annotations: {}
    grafanaOperator:
      # -- Create a GrafanaDashboard for each dashboard. Needs the Grafana operator
      enabled: false
      # -- Labels of the Grafana instances that get the dashboards
      instanceSelector:
        matchLabels:
          dashboards: grafana
      # -- Allow Grafana instances in other namespaces
      allowCrossNamespaceImport: false
      # -- Folder of the dashboards
      folder: Diagon
  alerts:
    # -- Create a PrometheusRule with the alerts, and the recording rules for alerts and dashboards. Needs the Prometheus operator
    enabled: false
    # -- Namespace of the PrometheusRule. Default: that of the release
    namespace: ""
    # -- Labels by which Prometheus selects the PrometheusRule
    additionalLabels: {}
    # -- Additional labels of all alerts, for routing
    additionalAlertLabels: {}
    # -- URL of the runbooks. The chart adds `/<Alert>.md`
    runbookBaseUrl: https://diagon.io/docs/guides/runbooks
    # -- Alerts to remove, such as `DiagonClusterYellow: true`
    disabled: {}
    # -- Changes of `for` or `severity` of alerts, such as `DiagonClusterYellow: {for: 1h, severity: info}`
    overrides: {}

# -- Additional objects, each a map or a string. Both are rendered as templates
extraObjects: []
