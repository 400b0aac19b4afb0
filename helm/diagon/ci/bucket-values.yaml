# Indices and snapshots in one bucket, and search nodes that scale by load.
remoteStore:
  enabled: true
  repository:
    settings: {bucket: indices, base_path: books, endpoint: "https://s3.example.com", path_style_access: true}
  existingSecret: bucket-credentials
snapshots:
  enabled: true
  name: remote-store
searchNodes:
  enabled: true
  fileCacheSize: 50GB
  autoscaling: {enabled: true}
monitoring:
  compatibility: {enabled: true}
  podMonitor: {enabled: true}
