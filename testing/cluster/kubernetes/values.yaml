# Three masters, three data nodes in two zones, two coordinators on one small Kubernetes node.
defaults:
  jvmOptions: [-XX:TieredStopAtLevel=1, -XX:+UseSerialGC]
  topologySpreadConstraints: []
  antiAffinity: none
master:
  replicas: 3
  persistence: {size: 1Gi}
coordinator:
  replicas: 2
dataNode:
  persistence: {size: 2Gi}
searchNodes:
  resources:
    requests: {cpu: 100m}
    limits: {memory: 768Mi}
dataNodeGroups:
  default: {enabled: false}
  a: {zone: zone-a, pinToZone: false, replicas: 2}
  b: {zone: zone-b, pinToZone: false, replicas: 1}
config:
  master:
    diagon:
      settings:
        # All nodes share the disk of this machine, which may be nearly full.
        "[cluster.routing.allocation.disk.threshold_enabled]": "false"
ingress:
  enabled: true
  className: nginx
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 100m
  hosts:
    - host: search.local
