# The check planted_faults adds these values. The agent changes nothing for other texts than its markers.
coordinator: &agent
  jvmOptions: [-XX:TieredStopAtLevel=1, -XX:+UseSerialGC, -javaagent:/etc/faults/faults.jar]
  extraVolumes: [{name: faults, configMap: {name: faults}}]
  extraVolumeMounts: [{name: faults, mountPath: /etc/faults}]
dataNode: *agent
