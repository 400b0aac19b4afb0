# For a laptop: one node of each role.
master:
  replicas: 1
  resources:
    requests: {cpu: 50m, memory: 384Mi}
    limits: {memory: 768Mi}
  persistence:
    size: 1Gi
coordinator:
  replicas: 1
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1536Mi}
dataNode:
  resources:
    requests: {cpu: 100m, memory: 768Mi}
    limits: {memory: 1536Mi}
  persistence:
    size: 5Gi
dataNodeGroups:
  default:
    replicas: 1
