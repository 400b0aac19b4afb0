---
# Source: diagon/templates/priority-classes.yaml
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: search-master
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
value: 1000100
globalDefault: false
description: Masters of books/search
---
# Source: diagon/templates/priority-classes.yaml
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: search-node
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
value: 1000000
globalDefault: false
description: Coordinators and data nodes of books/search
---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
      ports:
        - port: 9300
          protocol: TCP
        - port: 9301
          protocol: TCP
        - port: 9302
          protocol: TCP
    - ports:
        - port: 9300
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
    - to:
      - ipBlock:
          cidr: 10.1.0.0/16
---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
      ports:
        - port: 9200
          protocol: TCP
    - ports:
        - port: 9200
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: shop
    - ports:
        - port: 9201
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
    - to:
      - ipBlock:
          cidr: 10.1.0.0/16
---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
      ports:
        - port: 9400
          protocol: TCP
        - port: 9401
          protocol: TCP
    - ports:
        - port: 9401
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
    - to:
      - ipBlock:
          cidr: 10.1.0.0/16
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  maxUnavailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  maxUnavailable: 25%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
automountServiceAccountToken: false
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    role: arn
automountServiceAccountToken: false
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
automountServiceAccountToken: false
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
automountServiceAccountToken: false
---
# Source: diagon/templates/extra-objects.yaml
apiVersion: v1
kind: Secret
metadata:
  name: search-text
stringData: {a: b}
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  application.yaml: |
    diagon:
      cluster:
        name: books
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      raft:
        directory: /var/lib/diagon/data
        election-timeout: 3s
        peers:
        - search-master-0@search-master-0.search-master-headless.books.svc.k8s.example:9302:9301
        - search-master-1@search-master-1.search-master-headless.books.svc.k8s.example:9302:9301
        - search-master-2@search-master-2.search-master-headless.books.svc.k8s.example:9302:9301
        - search-master-3@search-master-3.search-master-headless.books.svc.k8s.example:9302:9301
        - search-master-4@search-master-4.search-master-headless.books.svc.k8s.example:9302:9301
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
      settings:
        '[cluster.routing.allocation.awareness.attributes]': zone
        '[cluster.routing.allocation.disk.watermark.low]': 80%
    logging:
      structured:
        format:
          console: ecs
    spring:
      cloud:
        kubernetes:
          config:
            name: search-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  application.yaml: |
    diagon:
      cluster:
        name: books
      masters:
      - search-master-headless.books.svc.k8s.example:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      security:
        admin:
          password-file: /etc/diagon-secrets/admin/password
          reset: true
        audit:
          requests: writes
        enabled: true
        http:
          tls: true
        transport:
          directory: /etc/diagon-secrets/transport
        trusted-proxies:
        - 10.1.0.0/24
      snapshots:
        name: backup
        policy: '{"creation":{"schedule":{"cron":{"expression":"0 * * * *","timezone":"UTC"}}},"deletion":{"condition":{"max_age":"14d","min_count":24}},"enabled":true,"snapshot_config":{"expand_wildcards":"all","include_security":true,"indices":"logs-*","repository":"backup"}}'
        repository: '{"settings":{"bucket":"backups","endpoint":"https://s3.example.com","path_style_access":true},"type":"s3"}'
      sql:
        spill:
          directory: /var/lib/diagon-spill
          limit: 10GB
    logging:
      structured:
        format:
          console: ecs
    management:
      server:
        port: 9201
    spring:
      cloud:
        kubernetes:
          config:
            name: search-dynamic
      lifecycle:
        timeout-per-shutdown-phase: 45s
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-data-default
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  application.yaml: |
    diagon:
      cluster:
        name: books
      masters:
      - search-master-headless.books.svc.k8s.example:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
        s3-endpoints: https://s3.example.com
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
      shutdown:
        grace: 5s
        timeout: 300s
    logging:
      structured:
        format:
          console: ecs
    spring:
      cloud:
        kubernetes:
          config:
            name: search-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-data-hot
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: hot
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  application.yaml: |
    diagon:
      cluster:
        name: books
      masters:
      - search-master-headless.books.svc.k8s.example:9301
      node:
        attributes:
          temperature: hot
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
        s3-endpoints: https://s3.example.com
      search:
        threads: 8
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
      shutdown:
        grace: 5s
        timeout: 300s
    logging:
      structured:
        format:
          console: ecs
    spring:
      cloud:
        kubernetes:
          config:
            name: search-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
# Nodes read this while they run, so a change must not restart pods: it is not in their checksum.
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-dynamic
  namespace: books
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  application.yaml: |
    logging:
      level:
        io.diagon: debug
---
# Source: diagon/templates/extra-objects.yaml
apiVersion: v1
data:
  a: b
kind: ConfigMap
metadata:
  name: 'search-more'
---
# Source: diagon/templates/monitoring-dashboards.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-dashboard-workloads
  namespace: watch
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
    grafana_dashboard: "1"
  annotations:
    grafana_folder: Diagon
data:
  diagon-workloads.json: "{\"annotations\":{\"list\":[]},\"description\":\"Who uses what: CPU, memory, readers, tasks and shards by workload group.\",\"editable\":true,\"fiscalYearStartMonth\":0,\"graphTooltip\":1,\"id\":null,\"links\":[{\"asDropdown\":false,\"icon\":\"external link\",\"includeVars\":true,\"keepTime\":true,\"tags\":[\"diagon\"],\"targetBlank\":false,\"title\":\"Diagon\",\"tooltip\":\"\",\"type\":\"dashboards\",\"url\":\"\"}],\"liveNow\":false,\"panels\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Processors that the requests of each group use.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":0},\"id\":1,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_cpu_seconds_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"CPU\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Heap and memory of the engine that the requests of each group hold.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"bytes\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":0},\"id\":2,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"request_bytes|engine_bytes\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Request memory\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"A search counts on its coordinator and on each of its data nodes.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"reqps\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":8},\"id\":3,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_searches_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Searches\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Requests that exceeded a share or a limit of a node.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"reqps\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":8},\"id\":4,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_rejections_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Rejections\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Client connections with a running request.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":16},\"id\":5,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"connections\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Connections\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Shard readers of scrolls, points in time and running queries.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":16},\"id\":6,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"scrolls|points_in_time|query_readers\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Readers\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Tasks that no client waits for.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":24},\"id\":7,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"background_tasks\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Background tasks\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Threads of slices, and calls of workers.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":24},\"id\":8,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"threads|worker_calls\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Threads\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Open copies of the indices that each group has created.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":32},\"id\":9,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"max by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"shards\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Shards\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The indices and stored objects of each group, as heap on every node.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"bytes\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":32},\"id\":10,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"max by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"state_bytes\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Cluster state\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The runs of monitors, transforms and rollups. A late run began more than a second after its time.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"ops\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":40},\"id\":11,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (outcome) (rate(diagon_jobs_runs_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{outcome}}\",\"range\":true,\"refId\":\"A\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_late_runs_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"late\",\"range\":true,\"refId\":\"B\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_gaps_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"skipped periods\",\"range\":true,\"refId\":\"C\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_unsaved_states_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"unsaved\",\"range\":true,\"refId\":\"D\"}],\"title\":\"Runs of jobs\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The attempts to send a message to a channel. A failed one is repeated, and a dropped one is lost.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"ops\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":40},\"id\":12,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (outcome) (rate(diagon_jobs_deliveries_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{outcome}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Messages of jobs\",\"type\":\"timeseries\"}],\"refresh\":\"30s\",\"schemaVersion\":39,\"tags\":[\"diagon\"],\"templating\":{\"list\":[{\"current\":{},\"hide\":0,\"includeAll\":false,\"label\":\"Data source\",\"multi\":false,\"name\":\"datasource\",\"options\":[],\"query\":\"prometheus\",\"refresh\":1,\"regex\":\"\",\"skipUrlSync\":false,\"type\":\"datasource\"},{\"current\":{},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info, cluster)\",\"hide\":0,\"includeAll\":false,\"label\":\"Cluster\",\"multi\":false,\"name\":\"cluster\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info, cluster)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"},{\"allValue\":\".*\",\"current\":{\"selected\":true,\"text\":\"All\",\"value\":\"$__all\"},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\"}, namespace)\",\"hide\":0,\"includeAll\":true,\"label\":\"Namespace\",\"multi\":false,\"name\":\"namespace\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\"}, namespace)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"},{\"allValue\":\".*\",\"current\":{\"selected\":true,\"text\":[\"All\"],\"value\":[\"$__all\"]},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\"}, node)\",\"hide\":0,\"includeAll\":true,\"label\":\"Node\",\"multi\":true,\"name\":\"node\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\"}, node)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"}]},\"time\":{\"from\":\"now-1h\",\"to\":\"now\"},\"timezone\":\"browser\",\"title\":\"Diagon / Workloads\",\"uid\":\"diagon-workloads\",\"version\":1,\"weekStart\":\"\"}"
---
# Source: diagon/templates/opensearch-dashboards.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-dashboards
  namespace: books
  labels:
    app.kubernetes.io/component: dashboards
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  opensearch_dashboards.yml: |
    opensearch.hosts:
    - https://search-coordinator.books.svc.k8s.example:9200
    opensearch.password: ${OPENSEARCH_PASSWORD}
    opensearch.requestHeadersAllowlist:
    - authorization
    - securitytenant
    opensearch.username: kibanaserver
    opensearch_security.enabled: true
    opensearch_security.multitenancy.enabled: true
    path.data: /tmp
    server.host: 0.0.0.0
    server.name: search
  dashboards-user.sh: |
    #!/bin/bash
    # Gives the user kibanaserver the password of the file `password` and the role kibana_server, unless it can log in already. It connects to HOST instead of
    # the host in URL, which is the name in the certificate. The files `admin-password` and, if it exists, `ca.crt` are in its directory too.
    set -euo pipefail
    cd "$(dirname "$0")"
    options=(-sS --fail-with-body --max-time 30 --connect-to "::$HOST:" -H 'Content-Type: application/json')
    [ ! -s ca.crt ] || options+=(--cacert ca.crt)
    
    call() { # USER PASSWORD_FILE PATH [OPTION…]. No password is an argument, because other processes can read those
      curl "${options[@]}" -H @<(echo "Authorization: Basic $(printf '%s:%s' "$1" "$(<"$2")" | base64 -w0)") "$URL/_plugins/_security/$3" "${@:4}"
    }
    
    call kibanaserver password authinfo >/dev/null 2>&1 ||
      printf '{"password": "%s", "opendistro_security_roles": ["kibana_server"]}' "$(sed 's/["\\]/\\&/g' password)" |
      call admin admin-password api/internalusers/kibanaserver -X PUT --data-binary @-
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  certificates.sh: |
    #!/bin/bash
    # Creates the certificates of a cluster: certificates.sh DIR [NAME…]. Each NAME is a host name or an address of the REST API.
    #
    # DIR/ca has the authority. DIR/master, DIR/coordinator, DIR/data-node and DIR/standalone each get tls.key, tls.crt and ca.crt. An existing authority is
    # kept, so a second run renews the certificates. Nodes trust the authorities in DIR/ca/ca.crt. DAYS is how long a certificate is valid.
    set -euo pipefail
    umask 077
    dir=${1:?usage: certificates.sh DIR [NAME…]}
    shift
    
    names=DNS:localhost,IP:127.0.0.1
    for name in "$@"; do
      if [[ $name =~ ^[0-9.]+$|: ]]; then names+=,IP:$name; else names+=,DNS:$name; fi
    done
    
    issue() { # DIRECTORY SUBJECT OPTION…
      mkdir -p "$1"
      openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1/new.key"
      openssl req -config /dev/null -x509 -new -key "$1/new.key" -out "$1/new.crt" -subj "$2" "${@:3}"
      mv "$1/new.key" "$1/tls.key"
      mv "$1/new.crt" "$1/tls.crt"
    }
    
    if [ ! -f "$dir/ca/tls.key" ]; then
      issue "$dir/ca" "/CN=Diagon Search CA $(openssl rand -hex 4)" -days 3650 \
        -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign
      cat "$dir/ca/tls.crt" >>"$dir/ca/ca.crt"
    fi
    
    for role in master coordinator data-node standalone; do
      units=/OU=diagon-$role hosts=DNS:diagon-$role
      case $role in
        coordinator) hosts=$names ;;
        standalone) hosts=$names units=/OU=diagon-master/OU=diagon-coordinator/OU=diagon-data-node ;;
      esac
      issue "$dir/$role" "$units/CN=$role" -days "${DAYS:-825}" -CA "$dir/ca/tls.crt" -CAkey "$dir/ca/tls.key" -addext "subjectAltName=$hosts" \
        -addext basicConstraints=critical,CA:FALSE -addext keyUsage=critical,digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth
      cp "$dir/ca/ca.crt" "$dir/$role/new.crt"
      mv "$dir/$role/new.crt" "$dir/$role/ca.crt"
    done
  secrets.sh: |
    #!/bin/bash
    # Creates the Secrets of a release that do not exist, and renews the certificates of the nodes. It never changes a password or an authority.
    #
    # API is the URL of the namespace's Secrets, PREFIX the start of their names, RELEASE their label. With PASSWORD_KEY, it creates the password of admin,
    # and with DASHBOARDS that of OpenSearch Dashboards.
    # With AUTHORITIES, it creates certificates for NAMES that are valid for DAYS. The first authority signs them, and the nodes trust all authorities.
    set -euo pipefail
    account=${ACCOUNT:-/var/run/secrets/kubernetes.io/serviceaccount}
    certificates=$(cd "$(dirname "$0")" && pwd)/certificates.sh
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    cd "$work"
    
    fail() { echo "FAILED: $*" >&2; exit 1; }
    
    call() { # METHOD PATH [OPTION…]: writes the file `response`. Returns 1 if a GET finds nothing
      local status
      status=$(curl -sS --max-time 30 --cacert "$account/ca.crt" -H @<(echo "Authorization: Bearer $(<"$account/token")") -X "$1" "$API$2" "${@:3}" \
        -o response -w '%{http_code}') || fail "the Kubernetes API does not answer [$API]"
      case $1$status in
        GET404) return 1 ;;
        *20[01]) ;;
        *) fail "$1 $API$2: status $status: $(<response)" ;;
      esac
    }
    
    field() { sed -n "s|.*\"$1\": *\"\([^\"]*\)\".*|\1|p" response; }
    
    extract() { # DIRECTORY KEY…: writes keys of the Secret in the response to files
      local key
      mkdir -p "$1"
      for key in "${@:2}"; do field "$key" | base64 -d >"$1/$key"; done
    }
    
    save() { # POST|PATCH NAME TYPE DIRECTORY [ANNOTATIONS]: the files of the directory become the keys of the Secret
      local file data=
      for file in "$4"/*; do data+="${data:+,}\"${file##*/}\":\"$(base64 -w0 "$file")\""; done
      echo "{\"metadata\":{\"name\":\"$2\",\"labels\":{\"app.kubernetes.io/instance\":\"$RELEASE\"},\"annotations\":{${5:-}}},\"type\":\"$3\",\"data\":{$data}}" >request
      if [ "$1" = POST ]; then
        call POST '' -H 'Content-Type: application/json' --data-binary @request
      else
        call PATCH "/$2" -H 'Content-Type: application/merge-patch+json' --data-binary @request
      fi
      echo "wrote $2"
    }
    
    trusts() { openssl verify -no_check_time -partial_chain -CAfile "$1/ca.crt" "$2/tls.crt" >/dev/null 2>&1; }
    
    password() { # NAME KEY
      if call GET "/$PREFIX-$1"; then return; fi
      mkdir "$1"
      openssl rand -hex 16 | tr -d '\n' >"$1/$2"
      save POST "$PREFIX-$1" Opaque "$1"
    }
    
    [ -z "${PASSWORD_KEY:-}" ] || password admin "$PASSWORD_KEY"
    [ -z "${DASHBOARDS:-}" ] || password dashboards password
    [ -n "${AUTHORITIES:-}" ] || exit 0
    
    mkdir -p new/ca
    for number in $AUTHORITIES; do
      if call GET "/$PREFIX-ca-$number"; then
        extract "$number/ca" tls.key tls.crt
      else
        bash "$certificates" "$number"
        save POST "$PREFIX-ca-$number" kubernetes.io/tls "$number/ca"
      fi
      openssl x509 -in "$number/ca/tls.crt" >>new/ca/ca.crt
    done
    cp "${AUTHORITIES%% *}"/ca/tls.* new/ca
    read -ra names <<<"$NAMES"
    bash "$certificates" new "${names[@]}"
    
    checksum=$(echo "$NAMES $DAYS $REVISION" | cat - new/ca/ca.crt | sha256sum | cut -d' ' -f1)
    for role in master coordinator data-node; do
      name=$PREFIX-${role%-node}-tls method=POST
      if call GET "/$name"; then
        method=PATCH
        extract old tls.crt ca.crt
        if [ "$(field diagon.io/checksum)" = "$checksum" ] && openssl x509 -in old/tls.crt -checkend $((DAYS * 86400 / 3)) >/dev/null; then continue; fi
        # Pods get the new files at different times, so nodes with the old and the new files must accept each other.
        trusts old "new/$role" && trusts "new/$role" old ||
          fail "nodes would refuse each other: change security.certificates.authorities in three steps, such as [1, 2], [2, 1], [2] [$AUTHORITIES]"
      fi
      save "$method" "$name" kubernetes.io/tls "new/$role" "\"diagon.io/checksum\":\"$checksum\""
    done
---
# Source: diagon/templates/tests/smoke.yaml
# Not a hook, because `helm test --logs` expects every hook to be a pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-test
  namespace: books
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
data:
  smoke-test.sh: |
    #!/bin/bash
    # Logs in, writes, searches, aggregates and deletes through the REST API, and checks the responses. It connects to HOST instead of the host in URL, which
    # is the name in the certificate. It uses the files `password` and `ca.crt` of its directory if they exist.
    set -euo pipefail
    cd "$(dirname "$0")"
    index=${INDEX:-helm-test-$RANDOM$RANDOM}
    options=(-sS --max-time 90 --connect-to "::$HOST:" -H 'Content-Type: application/json' -w '%{http_code}')
    [ ! -s ca.crt ] || options+=(--cacert ca.crt)
    login=
    
    fail() { echo "FAILED: $*" >&2; exit 1; }
    
    call() { # METHOD PATH [BODY]: sends a request and sets status and body. The password is not an argument, because other processes can read those
      body=$(curl "${options[@]}" -H @<(echo "$login") -X "$1" "$URL$2" ${3:+--data-binary "$3"}) || fail "$1 $2: no response"
      status=${body: -3}
      body=${body%???}
    }
    
    expect() { # STATUS TEXT NAME: checks the last response
      [ "$status" = "$1" ] || fail "$3: status $status instead of $1: $body"
      case $body in
        *"$2"*) echo "ok: $3" ;;
        *) fail "$3: expected $2 in: $body" ;;
      esac
    }
    
    if [ -f password ]; then
      call GET /
      expect 401 '' "a request without a password is refused"
      login="Authorization: Basic $(printf 'admin:%s' "$(<password)" | base64 -w0)"
      call GET /_plugins/_security/authinfo
      expect 200 '"user_name":"admin"' "admin logs in with the password of the Secret"
    fi
    
    trap 'call DELETE "/$index" || true' EXIT
    
    call GET '/_cluster/health?wait_for_status=yellow&timeout=60s'
    expect 200 '"timed_out":false' "the cluster is yellow or green"
    
    call PUT "/$index" '{"settings":{"number_of_shards":2},"mappings":{"properties":{"title":{"type":"text"},"kind":{"type":"keyword"},"pages":{"type":"integer"}}}}'
    expect 200 '"acknowledged":true' "an index is created"
    
    call POST "/$index/_bulk?refresh=true" '{"index":{"_id":"1"}}
    {"title":"a tale of two cities","kind":"novel","pages":400}
    {"index":{"_id":"2"}}
    {"title":"tales of the unexpected","kind":"stories","pages":300}
    {"index":{"_id":"3"}}
    {"title":"invisible cities","kind":"novel","pages":200}
    '
    expect 200 '"errors":false' "documents are written"
    
    call GET "/$index/_doc/2"
    expect 200 '"title":"tales of the unexpected"' "a document is read"
    
    call POST "/$index/_search" '{"query":{"match":{"title":"cities"}}}'
    expect 200 '"total":{"value":2,"relation":"eq"}' "a search finds the documents"
    expect 200 '"failed":0' "every shard answered"
    
    call POST "/$index/_search" '{"size":0,"aggs":{"kinds":{"terms":{"field":"kind"},"aggs":{"pages":{"sum":{"field":"pages"}}}}}}'
    expect 200 '{"key":"novel","doc_count":2,"pages":{"value":600.0}}' "an aggregation is correct"
    
    call DELETE "/$index/_doc/1?refresh=true"
    expect 200 '"result":"deleted"' "a document is deleted"
    
    call GET "/$index/_count"
    expect 200 '"count":2' "the document is not found any more"
    
    call DELETE "/$index"
    expect 200 '"acknowledged":true' "the index is deleted"
    trap - EXIT
    echo "all checks passed"
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: books-search-zones
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: books-search-zones
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: books-search-zones
subjects:
  - kind: ServiceAccount
    name: search-data
    namespace: books
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-dynamic]
    verbs: [get]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-dynamic]
    verbs: [get]
  # Node attributes come from the labels of the node's own pod. No resourceNames, because the number of pods can change.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  # Tells a node whether it restarts or was scaled down. No resourceNames, because a removed group is no longer in the values.
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-dynamic]
    verbs: [get]
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [search-admin, search-dashboards]
    verbs: [get, patch]
  # Kubernetes cannot restrict this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-coordinator
subjects:
  - kind: ServiceAccount
    name: search-coordinator
    namespace: books
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-data
subjects:
  - kind: ServiceAccount
    name: search-data
    namespace: books
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-master
subjects:
  - kind: ServiceAccount
    name: search-master
    namespace: books
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-secrets
subjects:
  - kind: ServiceAccount
    name: search-secrets
    namespace: books
---
# Source: diagon/templates/coordinator.yaml
apiVersion: v1
kind: Service
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    lb: internal
    owner: search@example.com
spec:
  type: LoadBalancer
  loadBalancerClass: example.com/lb
  loadBalancerSourceRanges:
    - 10.0.0.0/8
  externalTrafficPolicy: Local
  trafficDistribution: PreferClose
  selector:
    app.kubernetes.io/name: "search"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: coordinator
  ports:
    - name: https
      appProtocol: https
      port: 9200
      targetPort: 9200
      protocol: TCP
      nodePort: 30920
---
# Source: diagon/templates/coordinator.yaml
# Metrics need no login, so they are not in the service that a load balancer may publish.
apiVersion: v1
kind: Service
metadata:
  name: search-coordinator-metrics
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "search"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: coordinator
  ports:
    - name: http
      port: 9201
      targetPort: http
      protocol: TCP
---
# Source: diagon/templates/data-nodes.yaml
apiVersion: v1
kind: Service
metadata:
  name: search-data-headless
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "search"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: data-node
  ports:
    - name: grpc
      port: 9400
      targetPort: grpc
      protocol: TCP
    - name: http
      port: 9401
      targetPort: http
      protocol: TCP
---
# Source: diagon/templates/master.yaml
# Publishes all addresses, because masters must find each other before they are ready. The other nodes find the masters by this name too.
apiVersion: v1
kind: Service
metadata:
  name: search-master-headless
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    a: b
    owner: search@example.com
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "search"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: master
  ports:
    - name: http
      port: 9300
      targetPort: http
      protocol: TCP
    - name: grpc
      port: 9301
      targetPort: grpc
      protocol: TCP
    - name: raft
      port: 9302
      targetPort: raft
      protocol: TCP
---
# Source: diagon/templates/opensearch-dashboards.yaml
apiVersion: v1
kind: Service
metadata:
  name: search-dashboards
  namespace: books
  labels:
    app.kubernetes.io/component: dashboards
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  selector:
    app.kubernetes.io/name: "search"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: dashboards
  ports:
    - name: http
      port: 5601
      targetPort: http
      protocol: TCP
---
# Source: diagon/templates/tests/smoke.yaml
apiVersion: v1
kind: Pod
metadata:
  name: search-test
  namespace: books
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    a: b
    owner: search@example.com
    was/hook: test
    was/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  automountServiceAccountToken: false
  imagePullSecrets:
    
    - name: regcred
    - name: other
  securityContext:
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  nodeSelector:
    disk: nvme
  tolerations:
    - operator: Exists
  containers:
    - name: test
      # The coordinator's image has curl, and the Kubernetes nodes can pull it.
      image: "registry.example.com/mirror/diagon-search/diagon-coordinator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
      imagePullPolicy: Always
      command: [bash, /test/smoke-test.sh]
      env:
        - name: URL
          value: https://search-coordinator.books.svc.k8s.example:9200
        - name: HOST
          value: search-coordinator.books.svc.k8s.example
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
        runAsNonRoot: true
      resources:
        limits:
          memory: 64Mi
      volumeMounts:
        - name: test
          mountPath: /test
          readOnly: true
  volumes:
    - name: test
      projected:
        sources:
          - configMap:
              name: search-test
          - secret:
              name: search-admin
              items: [{key: "admin-password", path: password}]
          # A certificate of a public authority comes without ca.crt.
          - secret:
              name: search-coordinator-tls
              items: [{key: ca.crt, path: ca.crt}]
              optional: true
---
# Source: diagon/templates/coordinator.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  revisionHistoryLimit: 5
  minReadySeconds: 5
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        team: search
        tier: search
      annotations:
        checksum/config: 37702f4e28eb3e15176c420adf6702a06af54dd6e2b20c650bcb21d586123c81
        kubectl.kubernetes.io/default-container: coordinator
        linkerd.io/inject: disabled
        prometheus.io/path: /actuator/prometheus
        prometheus.io/port: "9201"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: search-coordinator
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      priorityClassName: search-node
      schedulerName: other
      runtimeClassName: gvisor
      dnsConfig:
        options:
        - name: ndots
          value: "2"
      tolerations:
        - key: search
          operator: Exists
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: coordinator
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: search
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: coordinator
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: coordinator
          image: "registry.example.com/mirror/diagon-search/diagon-coordinator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: TZ
              value: UTC
          envFrom:
            - secretRef:
                name: more
          ports:
            - name: http
              containerPort: 9201
              protocol: TCP
            - name: rest
              containerPort: 9200
              protocol: TCP
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 10
          readinessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command:
                - sleep
                - "10"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: spill
              mountPath: /var/lib/diagon-spill
            - name: secret-admin
              mountPath: /etc/diagon-secrets/admin
              readOnly: true
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
            - mountPath: /etc/synonyms
              name: synonyms
      volumes:
        - name: config
          configMap:
            name: search-coordinator
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
        - name: spill
          emptyDir:
            sizeLimit: 21Gi
        - name: secret-admin
          secret:
            items:
            - key: admin-password
              path: password
            secretName: search-admin
        - name: secret-transport
          secret:
            secretName: search-coordinator-tls
        - configMap:
            name: synonyms
          name: synonyms
---
# Source: diagon/templates/opensearch-dashboards.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: search-dashboards
  namespace: books
  labels:
    app.kubernetes.io/component: dashboards
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: dashboards
  template:
    metadata:
      labels:
        app.kubernetes.io/component: dashboards
        app.kubernetes.io/instance: search
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        app.kubernetes.io/version: 1.1.0
        helm.sh/chart: diagon-1.1.0
        team: search
      annotations:
        checksum/config: 8a63f3314c886322e1cfd4c510ab30a7f3e586c021c980fb5c6876dfa0749031
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      tolerations:
        - key: search
          operator: Exists
      initContainers:
        # Only this container gets the password of admin. The coordinator's image has curl.
        - name: user
          image: "registry.example.com/mirror/diagon-search/diagon-coordinator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: Always
          command: [bash, /user/dashboards-user.sh]
          env:
            - name: URL
              value: https://search-coordinator.books.svc.k8s.example:9200
            - name: HOST
              value: search-coordinator.books.svc.k8s.example
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          volumeMounts:
            - name: user
              mountPath: /user
              readOnly: true
      containers:
        - name: dashboards
          image: "opensearchproject/opensearch-dashboards:3.8.0"
          imagePullPolicy: Always
          command: [/usr/share/opensearch-dashboards/bin/opensearch-dashboards, --config, /etc/diagon/opensearch_dashboards.yml]
          env:
            - name: NODE_EXTRA_CA_CERTS
              value: /etc/diagon/ca.crt
            - name: OPENSEARCH_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: search-dashboards
                  key: password
          ports:
            - name: http
              containerPort: 5601
              protocol: TCP
          livenessProbe:
            tcpSocket:
              port: http
            failureThreshold: 6
          readinessProbe:
            tcpSocket:
              port: http
            failureThreshold: 3
          startupProbe:
            tcpSocket:
              port: http
            failureThreshold: 30
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          projected:
            sources:
              - configMap:
                  name: search-dashboards
              - secret: {"items":[{"key":"ca.crt","path":"ca.crt"}],"name":"search-coordinator-tls","optional":true}
        - name: user
          projected:
            sources:
              - configMap:
                  name: search-dashboards
              - secret: {"items":[{"key":"ca.crt","path":"ca.crt"}],"name":"search-coordinator-tls","optional":true}
              - secret:
                  name: search-dashboards
                  items: [{key: password, path: password}]
              - secret:
                  name: search-admin
                  items: [{key: "admin-password", path: admin-password}]
---
# Source: diagon/templates/coordinator.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: search-coordinator
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 70
    - type: Resource
      resource:
        name: memory
        target:
          type: Utilization
          averageUtilization: 80
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 600
---
# Source: diagon/templates/data-nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-data-default
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  serviceName: search-data-headless
  replicas: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
      diagon.io/node-group: "default"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: data-node
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        diagon.io/node-group: default
        team: search
        tier: data
      annotations:
        checksum/config: 513d968fba418d079b48012d3b0358abbc6548e8fc005ae27293c9d7b7ddd8dd
        kubectl.kubernetes.io/default-container: data-node
        linkerd.io/inject: disabled
        prometheus.io/path: /actuator/prometheus
        prometheus.io/port: "9401"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: search-data
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 3600
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      priorityClassName: search-node
      schedulerName: other
      runtimeClassName: gvisor
      dnsConfig:
        options:
        - name: ndots
          value: "2"
      nodeSelector:
        disk: nvme
      tolerations:
        - key: search
          operator: Exists
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: data-node
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: search
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: data-node
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: data-node
          image: "registry.example.com/mirror/diagon-search/diagon-datanode:1.2.3"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: TZ
              value: UTC
          envFrom:
            - secretRef:
                name: more
            - secretRef:
                name: backup-credentials
          ports:
            - name: grpc
              containerPort: 9400
              protocol: TCP
            - name: http
              containerPort: 9401
              protocol: TCP
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 30
          livenessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 10
            terminationGracePeriodSeconds: 30
          readinessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command:
                - bash
                - -c
                - |-
                  exec 3<>/dev/tcp/127.0.0.1/9401
                  printf 'GET /shutdown HTTP/1.0\r\nX-Diagon-Shutdown: pre-stop\r\n\r\n' >&3
                  read -r _ status _ <&3 && cat <&3 && [ "$status" = 200 ]
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 300m
              memory: 1Gi
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
            - name: data
              mountPath: /var/lib/diagon
            - mountPath: /etc/synonyms
              name: synonyms
            - mountPath: /etc/diagon-dictionaries/analysis
              name: dictionaries-f44e85c4
              readOnly: true
            - mountPath: /etc/diagon-dictionaries/hunspell/de_DE
              name: dictionaries-ae152d95
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: search-data-default
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
        - name: secret-transport
          secret:
            secretName: search-data-tls
        - configMap:
            name: synonyms
          name: synonyms
        - configMap:
            name: words
          name: dictionaries-f44e85c4
        - configMap:
            name: german
          name: dictionaries-ae152d95
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "search"
          app.kubernetes.io/instance: "search"
          app.kubernetes.io/component: data-node
          diagon.io/node-group: "default"
      spec:
        accessModes:
          - ReadWriteOnce
        storageClassName: ""
        selector:
          matchLabels:
            disk: local
        resources:
          requests:
            storage: "100Gi"
---
# Source: diagon/templates/data-nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-data-hot
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: hot
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  serviceName: search-data-headless
  replicas: 2
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
      diagon.io/node-group: "hot"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: data-node
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        diagon.io/attribute.temperature: hot
        diagon.io/node-group: hot
        team: search
        tier: data
      annotations:
        checksum/config: ac993dd9af6db37790739d825213930495b7a8a3fd85ece262da515ee2c52fec
        kubectl.kubernetes.io/default-container: data-node
        linkerd.io/inject: disabled
        prometheus.io/path: /actuator/prometheus
        prometheus.io/port: "9401"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: search-data
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 3600
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      priorityClassName: search-node
      schedulerName: other
      runtimeClassName: gvisor
      dnsConfig:
        options:
        - name: ndots
          value: "2"
      nodeSelector:
        disk: nvme
      tolerations:
        - key: search
          operator: Exists
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: data-node
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: search
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: data-node
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: data-node
          image: "registry.example.com/mirror/diagon-search/diagon-datanode:1.2.3"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: TZ
              value: UTC
          envFrom:
            - secretRef:
                name: more
            - secretRef:
                name: backup-credentials
          ports:
            - name: grpc
              containerPort: 9400
              protocol: TCP
            - name: http
              containerPort: 9401
              protocol: TCP
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 30
          livenessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 10
            terminationGracePeriodSeconds: 30
          readinessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command:
                - bash
                - -c
                - |-
                  exec 3<>/dev/tcp/127.0.0.1/9401
                  printf 'GET /shutdown HTTP/1.0\r\nX-Diagon-Shutdown: pre-stop\r\n\r\n' >&3
                  read -r _ status _ <&3 && cat <&3 && [ "$status" = 200 ]
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: 300m
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
            - name: data
              mountPath: /var/lib/diagon
            - mountPath: /etc/synonyms
              name: synonyms
            - mountPath: /etc/diagon-dictionaries/analysis
              name: dictionaries-f44e85c4
              readOnly: true
            - mountPath: /etc/diagon-dictionaries/hunspell/de_DE
              name: dictionaries-ae152d95
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: search-data-hot
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
        - name: secret-transport
          secret:
            secretName: search-data-tls
        - configMap:
            name: synonyms
          name: synonyms
        - configMap:
            name: words
          name: dictionaries-f44e85c4
        - configMap:
            name: german
          name: dictionaries-ae152d95
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "search"
          app.kubernetes.io/instance: "search"
          app.kubernetes.io/component: data-node
          diagon.io/node-group: "hot"
      spec:
        accessModes:
          - ReadWriteOnce
        storageClassName: ""
        selector:
          matchLabels:
            disk: local
        resources:
          requests:
            storage: "100Gi"
---
# Source: diagon/templates/master.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  serviceName: search-master-headless
  replicas: 5
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
  template:
    metadata:
      labels:
        app.kubernetes.io/component: master
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        team: search
        tier: search
      annotations:
        checksum/config: c4c41faaf2e185881cac69ef0e5df82be8d57aeba516e7712ee9078579849476
        kubectl.kubernetes.io/default-container: master
        linkerd.io/inject: disabled
        prometheus.io/path: /actuator/prometheus
        prometheus.io/port: "9300"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: search-master
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      priorityClassName: masters
      schedulerName: other
      runtimeClassName: gvisor
      dnsConfig:
        options:
        - name: ndots
          value: "2"
      tolerations:
        - key: search
          operator: Exists
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: master
                  app.kubernetes.io/instance: search
                  app.kubernetes.io/name: search
              topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: master
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: search
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: master
          image: "registry.example.com/mirror/diagon-search/diagon-master:1.2.3"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: JDK_JAVA_OPTIONS
              value: "-Xlog:gc"
            - name: TZ
              value: UTC
          envFrom:
            - secretRef:
                name: more
          ports:
            - name: grpc
              containerPort: 9301
              protocol: TCP
            - name: http
              containerPort: 9300
              protocol: TCP
            - name: raft
              containerPort: 9302
              protocol: TCP
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 10
          readinessProbe:
            failureThreshold: 12
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            limits:
              memory: 768Mi
            requests:
              cpu: 100m
              memory: 512Mi
          volumeMounts:
            - name: config
              mountPath: /etc/diagon
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
            - name: data
              mountPath: /var/lib/diagon
            - mountPath: /etc/synonyms
              name: synonyms
      volumes:
        - name: config
          configMap:
            name: search-master
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
        - name: secret-transport
          secret:
            secretName: search-master-tls
        - configMap:
            name: synonyms
          name: synonyms
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "search"
          app.kubernetes.io/instance: "search"
          app.kubernetes.io/component: master
        annotations:
          backup: nightly
      spec:
        accessModes:
          - ReadWriteOnce
        storageClassName: "fast"
        volumeAttributesClassName: gold
        resources:
          requests:
            storage: "4Gi"
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: search-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
    was/hook-weight: "1"
spec:
  backoffLimit: 1
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: secrets
        app.kubernetes.io/instance: search
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: search
        app.kubernetes.io/part-of: diagon
        app.kubernetes.io/version: 1.1.0
        helm.sh/chart: diagon-1.1.0
        team: search
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: Never
      serviceAccountName: search-secrets
      automountServiceAccountToken: true
      enableServiceLinks: false
      imagePullSecrets:
        
        - name: regcred
        - name: other
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      tolerations:
        - key: search
          operator: Exists
      containers:
        - name: secrets
          # The coordinator's image has curl and openssl.
          image: "registry.example.com/mirror/diagon-search/diagon-coordinator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: Always
          command: [bash, /scripts/secrets.sh]
          env:
            - name: API
              value: "https://kubernetes.default.svc/api/v1/namespaces/books/secrets"
            - name: DASHBOARDS
              value: "true"
            - name: PASSWORD_KEY
              value: "admin-password"
            - name: PREFIX
              value: "search"
            - name: RELEASE
              value: "search"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          resources:
            limits:
              memory: 64Mi
            requests:
              cpu: 50m
              memory: 64Mi
          volumeMounts:
            - name: scripts
              mountPath: /scripts
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: scripts
          configMap:
            name: search-secrets
        - name: tmp
          emptyDir:
            medium: Memory
---
# Source: diagon/templates/ingress.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: search
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-body-size: 100m
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    owner: search@example.com
spec:
  ingressClassName: nginx
  tls:
    - hosts:
      - 'search.example.com'
      secretName: search-tls
  rules:
    - host: "search.example.com"
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: search-coordinator
                port:
                  name: https
    - host: "api.example.com"
      http:
        paths:
          - path: /search
            pathType: Prefix
            backend:
              service:
                name: search-coordinator
                port:
                  name: https
          - path: /books/_search
            pathType: Exact
            backend:
              service:
                name: search-coordinator
                port:
                  name: https
---
# Source: diagon/templates/route.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: search-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  targetRefs:
    - {group: "", kind: Service, name: search-coordinator}
  validation:
    caCertificateRefs:
    - group: ""
      kind: Secret
      name: search-coordinator-tls
    hostname: search-coordinator.books.svc.k8s.example
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: search-ca
  namespace: books
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  secretName: search-ca
  isCA: true
  commonName: search-ca
  duration: 87600h
  # A renewed authority keeps its key, so nodes with old and new certificates accept each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef:
    name: search-self-signed
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: search-coordinator-tls
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  secretName: search-coordinator-tls
  commonName: coordinator
  subject:
    organizationalUnits: [diagon-coordinator]
  dnsNames: ["localhost","search-coordinator","search-coordinator.books","search-coordinator.books.svc","search-coordinator.books.svc.k8s.example","search.example.com"]
  ipAddresses: ["127.0.0.1","192.0.2.7"]
  duration: 4320h
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef:
    name: search-ca
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: search-data-tls
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  secretName: search-data-tls
  commonName: data-node
  subject:
    organizationalUnits: [diagon-data-node]
  dnsNames: [diagon-data-node]
  duration: 4320h
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef:
    name: search-ca
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: search-master-tls
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  secretName: search-master-tls
  commonName: master
  subject:
    organizationalUnits: [diagon-master]
  dnsNames: [diagon-master]
  duration: 4320h
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef:
    name: search-ca
---
# Source: diagon/templates/monitoring-dashboards.yaml
apiVersion: grafana.integreatly.org/v1beta1
kind: GrafanaDashboard
metadata:
  name: search-dashboard-workloads
  namespace: watch
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
spec:
  allowCrossNamespaceImport: true
  folder: "Diagon"
  instanceSelector:
    matchLabels:
      dashboards: grafana
  json: "{\"annotations\":{\"list\":[]},\"description\":\"Who uses what: CPU, memory, readers, tasks and shards by workload group.\",\"editable\":true,\"fiscalYearStartMonth\":0,\"graphTooltip\":1,\"id\":null,\"links\":[{\"asDropdown\":false,\"icon\":\"external link\",\"includeVars\":true,\"keepTime\":true,\"tags\":[\"diagon\"],\"targetBlank\":false,\"title\":\"Diagon\",\"tooltip\":\"\",\"type\":\"dashboards\",\"url\":\"\"}],\"liveNow\":false,\"panels\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Processors that the requests of each group use.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":0},\"id\":1,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_cpu_seconds_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"CPU\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Heap and memory of the engine that the requests of each group hold.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"bytes\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":0},\"id\":2,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"request_bytes|engine_bytes\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Request memory\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"A search counts on its coordinator and on each of its data nodes.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"reqps\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":8},\"id\":3,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_searches_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Searches\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Requests that exceeded a share or a limit of a node.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"reqps\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":8},\"id\":4,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (rate(diagon_workload_rejections_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Rejections\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Client connections with a running request.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":16},\"id\":5,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"connections\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Connections\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Shard readers of scrolls, points in time and running queries.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":16},\"id\":6,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"scrolls|points_in_time|query_readers\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Readers\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Tasks that no client waits for.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":24},\"id\":7,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"background_tasks\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Background tasks\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Threads of slices, and calls of workers.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":24},\"id\":8,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"threads|worker_calls\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Threads\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"Open copies of the indices that each group has created.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"short\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":32},\"id\":9,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"max by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"shards\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Shards\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The indices and stored objects of each group, as heap on every node.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"bytes\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":32},\"id\":10,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"max by (group) (diagon_workload_held{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\", item=~\\\"state_bytes\\\"})\",\"instant\":false,\"legendFormat\":\"{{group}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Cluster state\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The runs of monitors, transforms and rollups. A late run began more than a second after its time.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"ops\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":0,\"y\":40},\"id\":11,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (outcome) (rate(diagon_jobs_runs_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{outcome}}\",\"range\":true,\"refId\":\"A\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_late_runs_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"late\",\"range\":true,\"refId\":\"B\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_gaps_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"skipped periods\",\"range\":true,\"refId\":\"C\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum (rate(diagon_jobs_unsaved_states_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"unsaved\",\"range\":true,\"refId\":\"D\"}],\"title\":\"Runs of jobs\",\"type\":\"timeseries\"},{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"description\":\"The attempts to send a message to a channel. A failed one is repeated, and a dropped one is lost.\",\"fieldConfig\":{\"defaults\":{\"color\":{\"mode\":\"palette-classic\"},\"custom\":{\"drawStyle\":\"line\",\"fillOpacity\":8,\"lineInterpolation\":\"linear\",\"lineWidth\":1,\"showPoints\":\"never\",\"spanNulls\":false,\"stacking\":{\"group\":\"A\",\"mode\":\"none\"},\"thresholdsStyle\":{\"mode\":\"off\"}},\"min\":0,\"noValue\":\"–\",\"unit\":\"ops\"},\"overrides\":[]},\"gridPos\":{\"h\":8,\"w\":12,\"x\":12,\"y\":40},\"id\":12,\"options\":{\"legend\":{\"calcs\":[\"lastNotNull\",\"max\"],\"displayMode\":\"table\",\"placement\":\"bottom\",\"showLegend\":true},\"tooltip\":{\"mode\":\"multi\",\"sort\":\"desc\"}},\"targets\":[{\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"expr\":\"sum by (outcome) (rate(diagon_jobs_deliveries_total{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\", node=~\\\"$node\\\"}[$__rate_interval]))\",\"instant\":false,\"legendFormat\":\"{{outcome}}\",\"range\":true,\"refId\":\"A\"}],\"title\":\"Messages of jobs\",\"type\":\"timeseries\"}],\"refresh\":\"30s\",\"schemaVersion\":39,\"tags\":[\"diagon\"],\"templating\":{\"list\":[{\"current\":{},\"hide\":0,\"includeAll\":false,\"label\":\"Data source\",\"multi\":false,\"name\":\"datasource\",\"options\":[],\"query\":\"prometheus\",\"refresh\":1,\"regex\":\"\",\"skipUrlSync\":false,\"type\":\"datasource\"},{\"current\":{},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info, cluster)\",\"hide\":0,\"includeAll\":false,\"label\":\"Cluster\",\"multi\":false,\"name\":\"cluster\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info, cluster)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"},{\"allValue\":\".*\",\"current\":{\"selected\":true,\"text\":\"All\",\"value\":\"$__all\"},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\"}, namespace)\",\"hide\":0,\"includeAll\":true,\"label\":\"Namespace\",\"multi\":false,\"name\":\"namespace\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\"}, namespace)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"},{\"allValue\":\".*\",\"current\":{\"selected\":true,\"text\":[\"All\"],\"value\":[\"$__all\"]},\"datasource\":{\"type\":\"prometheus\",\"uid\":\"${datasource}\"},\"definition\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\"}, node)\",\"hide\":0,\"includeAll\":true,\"label\":\"Node\",\"multi\":true,\"name\":\"node\",\"options\":[],\"query\":{\"query\":\"label_values(diagon_build_info{cluster=~\\\"$cluster\\\", namespace=~\\\"$namespace\\\"}, node)\",\"refId\":\"variable\"},\"refresh\":2,\"regex\":\"\",\"skipUrlSync\":false,\"sort\":1,\"type\":\"query\"}]},\"time\":{\"from\":\"now-1h\",\"to\":\"now\"},\"timezone\":\"browser\",\"title\":\"Diagon / Workloads\",\"uid\":\"diagon-workloads\",\"version\":1,\"weekStart\":\"\"}"
---
# Source: diagon/templates/route.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: search-internal
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  parentRefs:
    - name: private
  rules:
    - backendRefs:
        - name: search-coordinator
          port: 9200
      matches:
        - path:
            type: PathPrefix
            value: /
---
# Source: diagon/templates/route.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: search
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  parentRefs:
    - name: public
      namespace: gateways
  hostnames:
    - search.example.com
  rules:
    - backendRefs:
        - name: search-coordinator
          port: 9200
      matches:
        - path:
            type: PathPrefix
            value: /
      timeouts:
        request: 120s
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: search-self-signed
  namespace: books
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  selfSigned: {}
---
# Source: diagon/templates/certificates.yaml
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: search-ca
  namespace: books
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
  annotations:
    owner: search@example.com
spec:
  ca:
    secretName: search-ca
---
# Source: diagon/templates/monitoring-service-monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: search
  namespace: watch
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: search
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
    team: search
    release: prometheus
spec:
  namespaceSelector:
    matchNames:
      - books
  selector:
    matchLabels:
      app.kubernetes.io/name: "search"
      app.kubernetes.io/instance: "search"
      diagon.io/metrics: "true"
  endpoints:
    - port: http
      path: /actuator/prometheus
      honorLabels: true
      interval: 15s
      scrapeTimeout: 10s
      relabelings:
        - sourceLabels: [__meta_kubernetes_service_label_app_kubernetes_io_component]
          targetLabel: job
          replacement: diagon-$1
        - targetLabel: cluster
          replacement: "books"
        - sourceLabels: [__meta_kubernetes_namespace]
          targetLabel: namespace
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: pod
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: kubernetes_node
        - replacement: north
          targetLabel: region
      metricRelabelings:
        - action: labeldrop
          regex: pod
    - port: http
      path: /_prometheus/metrics
      honorLabels: true
      interval: 15s
      scrapeTimeout: 10s
      relabelings:
        - sourceLabels: [__meta_kubernetes_service_label_app_kubernetes_io_component]
          regex: coordinator|data-node|search-node
          action: keep
        - sourceLabels: [__meta_kubernetes_service_label_app_kubernetes_io_component]
          regex: coordinator
          targetLabel: __metrics_path__
          replacement: /actuator/opensearch
        - sourceLabels: [__meta_kubernetes_service_label_app_kubernetes_io_component]
          targetLabel: job
          replacement: diagon-$1-compatible
        - targetLabel: cluster
          replacement: "books"
        - sourceLabels: [__meta_kubernetes_namespace]
          targetLabel: namespace
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: pod
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: kubernetes_node
        - replacement: north
          targetLabel: region
      metricRelabelings:
        - action: labeldrop
          regex: pod
