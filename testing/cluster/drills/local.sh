# Lets the commands of a guide for Kubernetes act on the cluster of bin/local-cluster in the directory CLUSTER. A pod is
# a process, and its volume is its data directory. Any other command of kubectl or Helm fails.
set -euo pipefail
cd "$CLUSTER"

cluster() { "$CHECKOUT/bin/local-cluster" "$@" --dir "$CLUSTER" >&2; }
nodes() { ls nodes | grep "^$1"; }

in_volume() { # MASTER COMMAND…: runs the command on a copy of the volume
  rm -rf volume && mkdir volume
  [ ! -d "data/$1" ] || cp -a "data/$1" volume/data
  shift
  "${@//\/var\/lib\/diagon/volume}"
}

kubectl() {
  local master node
  master=master-$(grep -oE '(master|restore)-[0-9]' <<<"$*" | tail -c2 || true)
  case "${*:3}" in
    'delete pvc data-diagon-master-'?' --wait=false') touch "$master.deleted" ;;
    'delete pod diagon-master-'?)
      cluster stop-node "$master"
      [ ! -e "$master.deleted" ] || rm -r "$master.deleted" "data/$master"
      cluster start-node "$master"
      ;;
    'exec diagon-master-'?' -- '*) in_volume "$master" "${@:6}" ;;
    'exec restore-'?' -- '* | 'exec -i restore-'?' -- '*)
      while [ "$1" != -- ]; do shift; done
      in_volume "$master" "${@:2}"
      rm -rf "data/$master"
      [ ! -d volume/data ] || mv volume/data "data/$master"
      ;;
    'scale deployment/diagon-coordinator --replicas=0') cluster stop-node $(nodes coordinator) ;;
    'scale statefulset/diagon-master --replicas=0') cluster stop-node $(nodes master) ;;
    'scale statefulset/diagon-master --replicas=3') cluster start-node $(nodes master) ;;
    'delete statefulset -l app.kubernetes.io/instance=diagon,app.kubernetes.io/component=data-node')
      for node in $(nodes data-node); do cluster stop-node "$node" & done
      ;;
    'wait '* | 'rollout status statefulset/diagon-master' | 'run restore-'* | 'delete pod restore-'?) wait ;;
    *) echo "no stand-in for: kubectl $*" >&2 && return 1 ;;
  esac
}

helm() { [ "$1" = upgrade ] && cluster start-node $(nodes data-node) $(nodes coordinator); }

curl() { # -K FILE ARGUMENT…
  shift 2
  command curl --silent --fail-with-body "${@/https:\/\/localhost:9200/$(cluster url 2>&1)}"
}
