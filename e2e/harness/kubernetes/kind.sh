#!/bin/bash
# The commands of namespaces.sh, for a cluster of kind. It has its own name and kubeconfig, so the user's are not touched.
set -euo pipefail
CLONE=$(readlink -f "$(dirname "$0")/../../..")
STATE=${KUBE_DIR:?name a directory for the cluster}/kind
CLUSTER=batonmq-e2e-$(cksum <<<"$KUBE_DIR" | cut -d ' ' -f 1)
IMAGE=registry.example/batonmq:0.1.0
export KUBECONFIG=$STATE/kubeconfig KIND_EXPERIMENTAL_PROVIDER=docker

missing() {
  [ "$(uname -s) $(id -u)" = 'Linux 0' ] || echo 'root on Linux'
  docker info &>/dev/null || echo 'a Docker engine'
  for program in kind kubectl openssl; do
    command -v "$program" >/dev/null || echo "$program"
  done
}

up() {
  mkdir -p "$STATE"
  docker build --quiet --file "$CLONE/deploy/docker/Dockerfile" --tag "$IMAGE" "$CLONE"
  kind create cluster --name "$CLUSTER" --config - <<END
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
nodes: [{ role: control-plane }, { role: worker }, { role: worker }, { role: worker }]
END
  kind load docker-image --name "$CLUSTER" "$IMAGE"
  run kubectl wait --for condition=Ready --timeout 5m nodes --all
  # The volumes are directories without a size, so it is enough that a larger claim is accepted.
  run kubectl patch storageclass standard --patch '{"allowVolumeExpansion": true}'
}

# Variables such as HELM_KUBEAPISERVER would select another cluster.
run() { env -i "PATH=$PATH" "HOME=$STATE" "KUBECONFIG=$KUBECONFIG" "$@"; }
node() { run nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' "$CLUSTER-worker")" "$@"; }

down() {
  [ -d "$STATE" ] || return 0
  kind delete cluster --name "$CLUSTER"
  rm -rf "$STATE"
}

case ${1:-} in
  missing | up | down | run | node) "$@" ;;
  *)
    echo 'usage: kind.sh missing | up | down | run COMMAND... | node COMMAND...' >&2
    exit 2
    ;;
esac
