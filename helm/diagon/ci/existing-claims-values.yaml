# Existing volume claims.
master:
  replicas: 1
  persistence: {existingClaim: old-master}
dataNodeGroups:
  default: {replicas: 1, persistence: {existingClaim: old-data-0}}
  second: {replicas: 1, persistence: {existingClaim: old-data-1}}
security:
  certificates:
    source: existing
    existingSecrets: {master: own-master, coordinator: own-coordinator, dataNode: own-data}
  http: {existingSecret: own-rest, hostname: search.example.com}
  admin: {existingSecret: own-admin}
snapshots:
  enabled: true
  repository: {type: fs}
  existingClaim: snapshots
