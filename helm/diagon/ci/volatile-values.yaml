# No volumes, no security, and no access to the Kubernetes API.
fullnameOverride: search
master:
  replicas: 1
  persistence: {enabled: false}
coordinator:
  replicas: 1
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, preference: {matchExpressions: [{key: disk, operator: DoesNotExist}]}}
dataNode:
  acknowledgeDataLossWithoutPersistence: true
  persistence: {enabled: false}
  initContainers: []
dataNodeGroups:
  default: {replicas: 1}
security: {enabled: false}
networkPolicy: {enabled: false}
rbac: {create: false}
serviceAccounts:
  master: {create: false, automountToken: false}
  coordinator: {create: false, name: shared}
  dataNode: {create: false, name: shared}
tests: {enabled: false}
