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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      raft:
        directory: /var/lib/diagon/data
        election-timeout: 3s
        peers:
        - search-master-0@search-master-0.search-master-headless.books.svc.cluster.local:9302:9301
      security:
        allow-insecure-network: true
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search
      master-http:
      - http://search-master-headless.books.svc.cluster.local:9300
      masters:
      - search-master-headless.books.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      security:
        allow-insecure-network: true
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: search
      masters:
      - search-master-headless.books.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
      security:
        allow-insecure-network: true
      shutdown:
        grace: 5s
        timeout: 300s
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
data:
  application.yaml: |
    {}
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
    - name: http
      appProtocol: http
      port: 9200
      targetPort: 9200
      protocol: TCP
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
  name: search-data-headless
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
  name: search-master-headless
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  replicas: 1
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
        checksum/config: 2b458973cb4bad2c762c5bb11bf5000597bbc8af768f537cf3909db3a64bd68a
        kubectl.kubernetes.io/default-container: coordinator
    spec:
      serviceAccountName: shared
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
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
              - key: disk
                operator: DoesNotExist
            weight: 1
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
      volumes:
        - name: config
          configMap:
            name: search-coordinator
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: spill
          emptyDir:
            sizeLimit: 21Gi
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
    helm.sh/chart: diagon-1.1.0
spec:
  serviceName: search-data-headless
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
        checksum/config: a2409be292e850db8cc3c3bb202d9f043671642ebf7f350957573bbc0b756ddd
        kubectl.kubernetes.io/default-container: data-node
    spec:
      serviceAccountName: shared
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
            - name: data
              mountPath: /var/lib/diagon
      volumes:
        - name: config
          configMap:
            name: search-data-default
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: data
          emptyDir: {}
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
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
spec:
  serviceName: search-master-headless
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
        checksum/config: 0057e8ef8fd80c8accd9be6d3984fe13142849209bb041700bfcc3db6750e4e5
        kubectl.kubernetes.io/default-container: master
    spec:
      serviceAccountName: default
      automountServiceAccountToken: false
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
            - name: data
              mountPath: /var/lib/diagon
      volumes:
        - name: config
          configMap:
            name: search-master
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: data
          emptyDir: {}
