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
apiVersion: policy/v1beta1
kind: PodDisruptionBudget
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
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: master
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1beta1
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
  selector:
    matchLabels:
      app.kubernetes.io/name: "diagon"
      app.kubernetes.io/instance: "search"
      app.kubernetes.io/component: coordinator
---
# Source: diagon/templates/disruption-budgets.yaml
apiVersion: policy/v1beta1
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
# Source: diagon/templates/secrets-job.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: search-diagon-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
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
        - search-diagon-master-1@search-diagon-master-1.search-diagon-master-headless.books.svc.cluster.local:9302:9301
        - search-diagon-master-2@search-diagon-master-2.search-diagon-master-headless.books.svc.cluster.local:9302:9301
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
# Source: diagon/templates/secrets-job.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: search-diagon-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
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
# Source: diagon/templates/secrets-job.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: search-diagon-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [search-diagon-admin, search-diagon-ca-1, search-diagon-master-tls, search-diagon-coordinator-tls, search-diagon-data-tls]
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
# Source: diagon/templates/secrets-job.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: search-diagon-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
    was/hook: pre-install,pre-upgrade
    was/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: search-diagon-secrets
subjects:
  - kind: ServiceAccount
    name: search-diagon-secrets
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
          value: https://search-diagon-coordinator.books.svc.cluster.local:9200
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
              name: search-diagon-admin
              items: [{key: "password", path: password}]
          # A certificate of a public authority comes without ca.crt.
          - secret:
              name: search-diagon-coordinator-tls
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
        checksum/config: 2b8dcaa7dc32c18aca114ee128a61c991ca6e68365b4f1a4c98eaa40ef18d3ec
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
            secretName: search-diagon-admin
        - name: secret-transport
          secret:
            secretName: search-diagon-coordinator-tls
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
  replicas: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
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
        checksum/config: 207c2c4f5e59aa94ff5ec41f9cbcb6ce0effb03a16faad0ae532aea37379f9ad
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
            name: search-diagon-data-default
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        - name: secret-transport
          secret:
            secretName: search-diagon-data-tls
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "diagon"
          app.kubernetes.io/instance: "search"
          app.kubernetes.io/component: data-node
          diagon.io/node-group: "default"
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "100Gi"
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
  replicas: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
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
        checksum/config: 3db58a4996a05eafd3cd0d87f7f6f9eebb06310056ff395851b4847b6e6dcb27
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
            secretName: search-diagon-master-tls
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: "diagon"
          app.kubernetes.io/instance: "search"
          app.kubernetes.io/component: master
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: "4Gi"
---
# Source: diagon/templates/secrets-job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: search-diagon-secrets
  namespace: books
  labels:
    app.kubernetes.io/component: secrets
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: diagon
    app.kubernetes.io/part-of: diagon
    app.kubernetes.io/version: 1.1.0
    helm.sh/chart: diagon-1.1.0
  annotations:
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
        app.kubernetes.io/name: diagon
        app.kubernetes.io/part-of: diagon
        app.kubernetes.io/version: 1.1.0
        helm.sh/chart: diagon-1.1.0
    spec:
      restartPolicy: Never
      serviceAccountName: search-diagon-secrets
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
              value: "https://kubernetes.default.svc/api/v1/namespaces/books/secrets"
            - name: AUTHORITIES
              value: "1"
            - name: DAYS
              value: "825"
            - name: NAMES
              value: "search-diagon-coordinator search-diagon-coordinator.books search-diagon-coordinator.books.svc search-diagon-coordinator.books.svc.cluster.local"
            - name: PASSWORD_KEY
              value: "password"
            - name: PREFIX
              value: "search-diagon"
            - name: RELEASE
              value: "search"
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
            name: search-diagon-secrets
        - name: tmp
          emptyDir:
            medium: Memory
