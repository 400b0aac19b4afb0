server:
  address: ${diagon.network.host:127.0.0.1}
  port: 9300
  shutdown: graceful
  tomcat: # this port has no logins, and each unfinished request takes about 100 KB of the heap
    max-connections: 256
    connection-timeout: 10s
    keep-alive-timeout: 60s
    max-http-form-post-size: 8KB
spring:
  application:
    name: diagon-master
  main:
    banner-mode: "off"
    cloud-platform: none # kubernetes: enables dynamic settings from a ConfigMap
    keep-alive: true
  # No endpoint takes a body. Spring would read forms before any handler, those of a PUT without a limit.
  mvc:
    formcontent:
      filter:
        enabled: false
  web:
    resources:
      add-mappings: false # the class loader would remember each path that a client asks for
  servlet:
    multipart:
      enabled: false
  grpc:
    server:
      address: ${diagon.network.host:127.0.0.1}
      port: ${diagon.grpc.port:9301}
      observation:
        enabled: false # would add an interceptor to each call
      reflection:
        enabled: false
      inbound:
        message:
          max-size: 64MB
      keepalive:
        time: 60s # closes the connections that a client has given up during a partition
        permit:
          time: 5s
          without-calls: true
      shutdown:
        grace-period: 2s
    client:
      observation:
        enabled: false # would add an interceptor to each call
      channel:
        default:
          default:
            load-balancing-policy: pick_first
          idle:
            timeout: 30m
          inbound:
            message:
              max-size: 128MB
          keepalive:
            time: 30s
            timeout: 10s
  threads:
    virtual:
      enabled: true
management:
  metrics:
    tags:
      cluster: ${diagon.cluster.name:diagon}
      node: ${diagon.node.name:master-0}
  endpoints:
    web:
      exposure:
        include: health,info,prometheus
  endpoint:
    health:
      probes:
        enabled: true
      show-components: always
      group:
        readiness:
          include: readinessState,raft
        startup:
          include: readinessState
logging:
  level:
    root: info
    org.springframework: warn
    org.apache: warn
    # Ratis logs each failed connection to another master with a stack trace. The leader already logs which masters do not answer.
    org.apache.ratis.grpc: error
    org.apache.ratis.thirdparty: error
    org.springframework.cloud.kubernetes: error # ConfigMapWatcher logs read failures once
    # For one JSON object per line: --logging.structured.format.console=ecs
