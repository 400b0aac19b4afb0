# Rendered from helm/diagon by testing/chart; change the chart instead.
---
apiVersion: v1
kind: Namespace
metadata:
  name: diagon
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: master
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: diagon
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: coordinator
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: diagon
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: diagon-data
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: data-node
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: diagon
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: master
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: coordinator
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: diagon-data
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: data-node
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: diagon-data
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: diagon-secrets
  namespace: diagon
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: diagon
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      raft:
        directory: /var/lib/diagon/data
        election-timeout: 3s
        peers:
        - diagon-master-0@diagon-master-0.diagon-master-headless.diagon.svc.cluster.local:9302:9301
        - diagon-master-1@diagon-master-1.diagon-master-headless.diagon.svc.cluster.local:9302:9301
        - diagon-master-2@diagon-master-2.diagon-master-headless.diagon.svc.cluster.local:9302:9301
      security:
        enabled: true
        transport:
          directory: /etc/diagon-secrets/transport
    spring:
      cloud:
        kubernetes:
          config:
            name: diagon-dynamic
      main:
        cloud-platform: kubernetes
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
data:
  application.yaml: |
    diagon:
      cluster:
        name: diagon
      masters:
      - diagon-master-headless.diagon.svc.cluster.local:9301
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
          tls: true
        transport:
          directory: /etc/diagon-secrets/transport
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
            name: diagon-dynamic
      lifecycle:
        timeout-per-shutdown-phase: 45s
      main:
        cloud-platform: kubernetes
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: diagon-data-default
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
data:
  application.yaml: |
    diagon:
      cluster:
        name: diagon
      masters:
      - diagon-master-headless.diagon.svc.cluster.local:9301
      node:
        host: ${POD_IP}
        name: ${POD_NAME}
      path:
        data: /var/lib/diagon/data
        dictionaries: /etc/diagon-dictionaries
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
            name: diagon-dynamic
      main:
        cloud-platform: kubernetes
---
# Nodes read this while they run, so a change must not restart pods: it is not in their checksum.
apiVersion: v1
kind: ConfigMap
metadata:
  name: diagon-dynamic
  namespace: diagon
  labels:
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
data:
  application.yaml: |
    {}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: diagon-secrets
  namespace: diagon
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [diagon-dynamic]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: diagon-data
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [diagon-dynamic]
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [diagon-dynamic]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: diagon-secrets
  namespace: diagon
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [diagon-admin, diagon-ca-1, diagon-master-tls, diagon-coordinator-tls, diagon-data-tls]
    verbs: [get, patch]
  # Kubernetes cannot restrict this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: diagon-coordinator
subjects:
  - kind: ServiceAccount
    name: diagon-coordinator
    namespace: diagon
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: diagon-data
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: diagon-data
subjects:
  - kind: ServiceAccount
    name: diagon-data
    namespace: diagon
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: diagon-master
subjects:
  - kind: ServiceAccount
    name: diagon-master
    namespace: diagon
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: diagon-secrets
  namespace: diagon
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: diagon-secrets
subjects:
  - kind: ServiceAccount
    name: diagon-secrets
    namespace: diagon
---
apiVersion: v1
kind: Service
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "diagon"
    app.kubernetes.io/instance: "diagon"
    app.kubernetes.io/component: coordinator
  ports:
    - name: https
      appProtocol: https
      port: 9200
      targetPort: 9200
      protocol: TCP
---
# Metrics need no login, so they are not in the service that a load balancer may publish.
apiVersion: v1
kind: Service
metadata:
  name: diagon-coordinator-metrics
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "diagon"
    app.kubernetes.io/instance: "diagon"
    app.kubernetes.io/component: coordinator
  ports:
    - name: http
      port: 9201
      targetPort: http
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: diagon-data-headless
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "diagon"
    app.kubernetes.io/instance: "diagon"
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
# Publishes all addresses, because masters must find each other before they are ready. The other nodes find the masters by this name too.
apiVersion: v1
kind: Service
metadata:
  name: diagon-master-headless
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "diagon"
    app.kubernetes.io/instance: "diagon"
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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: diagon-coordinator
  namespace: diagon
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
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
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: coordinator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/instance: diagon
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
      annotations:
        checksum/config: 22710854df1d47b7e9cd17b2b992752f13a57529ccecd2783cf019c1a29ccc0f
        kubectl.kubernetes.io/default-container: coordinator
    spec:
      serviceAccountName: diagon-coordinator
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
                    app.kubernetes.io/instance: diagon
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: coordinator
              app.kubernetes.io/instance: diagon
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
            - name: secret-transport
              mountPath: /etc/diagon-secrets/transport
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: diagon-coordinator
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
            secretName: diagon-admin
        - name: secret-transport
          secret:
            secretName: diagon-coordinator-tls
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: diagon-data-default
  namespace: diagon
  labels:
    app.kubernetes.io/component: data-node
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    diagon.io/node-group: default
spec:
  serviceName: diagon-data-headless
  replicas: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: data-node
      diagon.io/node-group: "default"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: data-node
        app.kubernetes.io/instance: diagon
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
        diagon.io/node-group: default
      annotations:
        checksum/config: 2b56248d31d3c91b7e70f092ee8c7855dcf556c96aaa31c34e11d14cb068d766
        kubectl.kubernetes.io/default-container: data-node
    spec:
      serviceAccountName: diagon-data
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
                    app.kubernetes.io/instance: diagon
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: data-node
              app.kubernetes.io/instance: diagon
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
      volumes:
        - name: config
          configMap:
            name: diagon-data-default
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: diagon-data-tls
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "diagon"
          app.kubernetes.io/instance: "diagon"
          app.kubernetes.io/component: data-node
          diagon.io/node-group: "default"
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "100Gi"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: diagon-master
  namespace: diagon
  labels:
    app.kubernetes.io/component: master
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  serviceName: diagon-master-headless
  replicas: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "diagon"
      app.kubernetes.io/component: master
  template:
    metadata:
      labels:
        app.kubernetes.io/component: master
        app.kubernetes.io/instance: diagon
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
      annotations:
        checksum/config: 6f614ae2294376ba42f4577e70cfdfcdf53c550cb0ed0eccd1f1d600fe254c5d
        kubectl.kubernetes.io/default-container: master
    spec:
      serviceAccountName: diagon-master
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
                    app.kubernetes.io/instance: diagon
                    app.kubernetes.io/name: diagon
                topologyKey: kubernetes.io/hostname
              weight: 100
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: master
              app.kubernetes.io/instance: diagon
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
            name: diagon-master
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: diagon-master-tls
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "diagon"
          app.kubernetes.io/instance: "diagon"
          app.kubernetes.io/component: master
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "4Gi"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: diagon-secrets
  namespace: diagon
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: diagon
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
spec:
  backoffLimit: 1
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: secrets
        app.kubernetes.io/instance: diagon
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
        app.kubernetes.io/version: 1.1.0
    spec:
      restartPolicy: Never
      serviceAccountName: diagon-secrets
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: secrets
          # The coordinator's image has curl and openssl.
          image: "diagon-coordinator:1.1.0"
          imagePullPolicy: IfNotPresent
          command: [bash, /scripts/secrets.sh]
          env:
            - name: API
              value: "https://kubernetes.default.svc/api/v1/namespaces/diagon/secrets"
            - name: AUTHORITIES
              value: "1"
            - name: DAYS
              value: "825"
            - name: NAMES
              value: "diagon-coordinator diagon-coordinator.diagon diagon-coordinator.diagon.svc diagon-coordinator.diagon.svc.cluster.local"
            - name: PASSWORD_KEY
              value: "password"
            - name: PREFIX
              value: "diagon"
            - name: RELEASE
              value: "diagon"
            - name: REVISION
              value: "1"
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
            name: diagon-secrets
        - name: tmp
          emptyDir:
            medium: Memory
