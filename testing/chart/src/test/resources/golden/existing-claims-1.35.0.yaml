---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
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
---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
      ports:
        - port: 9200
          protocol: TCP
    - ports:
        - port: 9200
          protocol: TCP
    - ports:
        - port: 9201
          protocol: TCP
---
# Source: diagon/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-diagon-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
      ports:
        - port: 9400
          protocol: TCP
        - port: 9401
          protocol: TCP
    - ports:
        - port: 9401
          protocol: TCP
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search-diagon-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
automountServiceAccountToken: false
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-diagon-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
automountServiceAccountToken: false
---
# Source: diagon/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
automountServiceAccountToken: false
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search-diagon
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      raft:
        directory: /var/lib/diagon/data
        election-timeout: 3s
        peers:
        - search-diagon-master-0@search-diagon-master-0.search-diagon-master-headless.books.svc.cluster.local:9302:9301
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
    spring:
      cloud:
        kubernetes:
          config:
            name: search-diagon-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search-diagon
      masters:
      - search-diagon-master-headless.books.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      security:
        admin:
          password-file: /etc/diagon-secrets/admin/password
          reset: false
        audit:
          requests: admin
        enabled: true
        http:
          directory: /etc/diagon-secrets/http
          tls: true
        transport:
          directory: /etc/diagon-secrets/transport
      snapshots:
        name: backup
        policy: '{"creation":{"schedule":{"cron":{"expression":"0 * * * *","timezone":"UTC"}}},"deletion":{"condition":{"max_age":"14d","min_count":24}},"enabled":true,"snapshot_config":{"expand_wildcards":"all","include_security":true,"repository":"backup"}}'
        repository: '{"settings":{"location":"."},"type":"fs"}'
      sql:
        spill:
          directory: /var/lib/diagon-spill
          limit: 10GB
    management:
      server:
        port: 9201
    spring:
      cloud:
        kubernetes:
          config:
            name: search-diagon-dynamic
      lifecycle:
        timeout-per-shutdown-phase: 45s
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-data-default
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search-diagon
      masters:
      - search-diagon-master-headless.books.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
        repo: /var/lib/diagon-snapshots
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
      shutdown:
        grace: 5s
        timeout: 300s
    spring:
      cloud:
        kubernetes:
          config:
            name: search-diagon-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-data-second
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: second
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search-diagon
      masters:
      - search-diagon-master-headless.books.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
        repo: /var/lib/diagon-snapshots
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
      shutdown:
        grace: 5s
        timeout: 300s
    spring:
      cloud:
        kubernetes:
          config:
            name: search-diagon-dynamic
      main:
        cloud-platform: kubernetes
---
# Source: diagon/templates/config.yaml
# Nodes read this while they run, so a change must not restart pods: it is not in their checksum.
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-dynamic
  namespace: books
  labels:
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    {}
---
# Source: diagon/templates/tests/smoke.yaml
# Not a hook, because `helm test --logs` expects every hook to be a pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-test
  namespace: books
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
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
kind: Role
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-diagon-dynamic]
    verbs: [get]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-diagon-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-diagon-dynamic]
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
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [search-diagon-dynamic]
    verbs: [get]
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-diagon-coordinator
subjects:
  - kind: ServiceAccount
    name: search-diagon-coordinator
    namespace: books
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-diagon-data
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-diagon-data
subjects:
  - kind: ServiceAccount
    name: search-diagon-data
    namespace: books
---
# Source: diagon/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-diagon-master
subjects:
  - kind: ServiceAccount
    name: search-diagon-master
    namespace: books
---
# Source: diagon/templates/coordinator.yaml
apiVersion: v1
kind: Service
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "diagon"
    app.kubernetes.io/instance: "search"
    app.kubernetes.io/component: coordinator
  ports:
    - name: https
      appProtocol: https
      port: 9200
      targetPort: 9200
      protocol: TCP
---
# Source: diagon/templates/coordinator.yaml
# Metrics need no login, so they are not in the service that a load balancer may publish.
apiVersion: v1
kind: Service
metadata:
  name: search-diagon-coordinator-metrics
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "diagon"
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
  name: search-diagon-data-headless
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "diagon"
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
  name: search-diagon-master-headless
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
    helm.sh/chart: diagon-1.1.0
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "diagon"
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
# Source: diagon/templates/tests/smoke.yaml
apiVersion: v1
kind: Pod
metadata:
  name: search-diagon-test
  namespace: books
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
    was/hook: test
    was/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  automountServiceAccountToken: false
  securityContext:
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      # The coordinator's image has curl, and the Kubernetes nodes can pull it.
      image: "diagon-coordinator:1.1.0"
      imagePullPolicy: IfNotPresent
      command: [bash, /test/smoke-test.sh]
      env:
        - name: URL
          value: https://search.example.com:9200
        - name: HOST
          value: search-diagon-coordinator.books.svc.cluster.local
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
        runAsNonRoot: true
      volumeMounts:
        - name: test
          mountPath: /test
          readOnly: true
  volumes:
    - name: test
      projected:
        sources:
          - configMap:
              name: search-diagon-test
          - secret:
              name: own-admin
              items: [{key: "password", path: password}]
          # A certificate of a public authority comes without ca.crt.
          - secret:
              name: own-rest
              items: [{key: ca.crt, path: ca.crt}]
              optional: true
---
# Source: diagon/templates/coordinator.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: search-diagon-coordinator
  namespace: books
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  replicas: 2
  revisionHistoryLimit: 5
  minReadySeconds: 5
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
      annotations:
        checksum/config: 3be3125f12f1d156189881ce6f6bc362addc034fd03305474c4126d70076308e
        kubectl.kubernetes.io/default-container: coordinator
    spec:
      serviceAccountName: search-diagon-coordinator
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: coordinator
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: coordinator
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: coordinator
          image: "diagon-coordinator:1.1.0"
          imagePullPolicy: IfNotPresent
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
              memory: 1536Mi
            requests:
              cpu: 200m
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
            - name: secret-http
              mountPath: /etc/diagon-secrets/http
              readOnly: true
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: search-diagon-coordinator
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: spill
          emptyDir:
            sizeLimit: 21Gi
        - name: secret-admin
          secret:
            items:
            - key: password
              path: password
            secretName: own-admin
        - name: secret-http
          secret:
            secretName: own-rest
        - name: secret-transport
          secret:
            secretName: own-coordinator
---
# Source: diagon/templates/data-nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-diagon-data-default
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
spec:
  serviceName: search-diagon-data-headless
  replicas: 1
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
      diagon.io/node-group: "default"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: data-node
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
        diagon.io/node-group: default
      annotations:
        checksum/config: 93873514a2e695837e123effd177709f77e4402ff61b843e8cd891193852e81c
        kubectl.kubernetes.io/default-container: data-node
    spec:
      serviceAccountName: search-diagon-data
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 3600
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: data-node
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: data-node
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: data-node
          image: "diagon-datanode:1.1.0"
          imagePullPolicy: IfNotPresent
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
            - mountPath: /var/lib/diagon-snapshots
              name: snapshots
      volumes:
        - name: config
          configMap:
            name: search-diagon-data-default
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: own-data
        - name: data
          persistentVolumeClaim:
            claimName: old-data-0
        - name: snapshots
          persistentVolumeClaim:
            claimName: snapshots
---
# Source: diagon/templates/data-nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-diagon-data-second
  namespace: books
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: second
    helm.sh/chart: diagon-1.1.0
spec:
  serviceName: search-diagon-data-headless
  replicas: 1
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: data-node
      diagon.io/node-group: "second"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: data-node
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
        diagon.io/node-group: second
      annotations:
        checksum/config: 93873514a2e695837e123effd177709f77e4402ff61b843e8cd891193852e81c
        kubectl.kubernetes.io/default-container: data-node
    spec:
      serviceAccountName: search-diagon-data
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 3600
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: data-node
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: data-node
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: data-node
          image: "diagon-datanode:1.1.0"
          imagePullPolicy: IfNotPresent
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
            - mountPath: /var/lib/diagon-snapshots
              name: snapshots
      volumes:
        - name: config
          configMap:
            name: search-diagon-data-second
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: own-data
        - name: data
          persistentVolumeClaim:
            claimName: old-data-1
        - name: snapshots
          persistentVolumeClaim:
            claimName: snapshots
---
# Source: diagon/templates/master.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-diagon-master
  namespace: books
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  serviceName: search-diagon-master-headless
  replicas: 1
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
  template:
    metadata:
      labels:
        app.kubernetes.io/component: master
        app.kubernetes.io/instance: search
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
      annotations:
        checksum/config: 7fede295a949896e62485bda6838060a8392fa20069ec7c95cca56b016c3b88a
        kubectl.kubernetes.io/default-container: master
    spec:
      serviceAccountName: search-diagon-master
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: master
                    app.kubernetes.io/instance: search
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: master
              app.kubernetes.io/instance: search
              app.kubernetes.io/name: diagon
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: master
          image: "diagon-master:1.1.0"
          imagePullPolicy: IfNotPresent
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
      volumes:
        - name: config
          configMap:
            name: search-diagon-master
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: own-master
        - name: data
          persistentVolumeClaim:
            claimName: old-master
