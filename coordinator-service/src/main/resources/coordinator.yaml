server:
  address: ${diagon.network.host:127.0.0.1}
  port: 9200
  shutdown: graceful
  max-http-request-header-size: 64KB
  netty:
    max-initial-line-length: 64KB # URLs can contain scroll ids
diagon:
  security:
    metrics-port: 9201 # with security, probes and metrics leave the port of the REST API
spring:
  application:
    name: diagon-coordinator
  main:
    banner-mode: "off"
    cloud-platform: none # kubernetes: reads pod labels and dynamic settings from the Kubernetes API
    keep-alive: true
    web-application-type: reactive
  grpc:
    client:
      observation:
        enabled: false # would add an interceptor to every call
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
  web:
    resources:
      add-mappings: false # the class loader would remember each path that a client asks for
  threads:
    virtual:
      enabled: true
management:
  metrics:
    tags:
      cluster: ${diagon.cluster.name:diagon}
      node: ${diagon.node.name:coordinator}
  endpoints:
    web:
      exposure:
        include: health,info,prometheus,opensearch
  endpoint:
    health:
      probes:
        enabled: true
      show-components: always
      group:
        readiness:
          include: readinessState,clusterState
        startup:
          include: readinessState
logging:
  level:
    root: info
    org.springframework: warn
    org.apache: warn
    org.apache.xml.security: "off" # anybody can send a SAML response; the coordinator logs one short line for a refused one
    org.codelibs.saml2: "off"
    "[reactor.netty.http.server.HttpServerOperations]": error # would log the headers of every malformed request
    org.springframework.cloud.kubernetes: error # the caller logs a failed read, once
    # For logs with one JSON object per line: --logging.structured.format.console=ecs
