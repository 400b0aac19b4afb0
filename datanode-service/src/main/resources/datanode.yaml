server:
  address: ${diagon.network.host:127.0.0.1}
  port: 9401
  shutdown: graceful
  tomcat: # this port has no logins, and each unfinished request takes about 100 KB of the heap
    max-connections: 256
    connection-timeout: 10s
    keep-alive-timeout: 60s
    max-http-form-post-size: 8KB
# Behind a proxy or a port mapping, set the address by which other nodes reach this one: --diagon.node.host=data-0.example and
# --diagon.grpc.advertised-port=19400. The node still listens on --diagon.grpc.port (9400).
spring:
  application:
    name: diagon-datanode
  main:
    banner-mode: "off"
    cloud-platform: none # kubernetes: pod labels and dynamic settings from the cluster's API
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
      port: ${diagon.grpc.port:9400}
      observation:
        enabled: false # it would add an interceptor to each call
      reflection:
        enabled: false
      inbound:
        message:
          max-size: 128MB
      keepalive:
        time: 60s
        permit:
          time: 5s
          without-calls: true
      shutdown:
        grace-period: 10s
    client:
      observation:
        enabled: false # it would add an interceptor to each call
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
      node: ${diagon.node.name:data-node-${diagon.grpc.port:9400}}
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
          include: readinessState,dataNode
        startup:
          include: readinessState
logging:
  level:
    root: info
    org.springframework: warn
    org.apache: warn
    org.opensearch: "off" # its analyzers log the mistakes of users, who get them as errors
    com.azure: "off" # it warns of a header in each write. The node logs the failures of a repository
    reactor.core.publisher.Operators: "off" # it logs each cancelled read of Azure as an error
    org.springframework.cloud.kubernetes: error # the node itself logs what it can not read, once
    # One JSON object a line: --logging.structured.format.console=ecs
