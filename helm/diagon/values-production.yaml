# Three zones, with the copies of each shard in different zones. Replace zone-a, zone-b and zone-c by your zones, and adapt the sizes.
defaults:
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
master:
  replicas: 3
  antiAffinity: hard
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1536Mi}
  persistence:
    size: 10Gi
coordinator:
  replicas: 3
  autoscaling:
    enabled: true
    minReplicas: 3
    maxReplicas: 12
    behavior:
      scaleDown:
        stabilizationWindowSeconds: 600
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  service:
    trafficDistribution: PreferClose
dataNode:
  antiAffinity: hard
  # A quarter of the memory is for the heap, half of the rest for the engine, and the remainder for the page cache.
  resources:
    requests: {cpu: "4", memory: 16Gi}
    limits: {memory: 16Gi}
  persistence:
    size: 500Gi
dataNodeGroups:
  default:
    enabled: false
  a:
    replicas: 2
    zone: zone-a
  b:
    replicas: 2
    zone: zone-b
  c:
    replicas: 2
    zone: zone-c
priorityClasses:
  create: true
# Needs the Prometheus operator, and Grafana with the sidecar that loads dashboards.
monitoring:
  serviceMonitor:
    enabled: true
  dashboards:
    enabled: true
  alerts:
    enabled: true
