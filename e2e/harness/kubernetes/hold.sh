#!/bin/bash
# Keeps a cluster up until standard input ends, so that it does not outlive its test. Usage: hold.sh namespaces.sh|kind.sh
set -euo pipefail
SCRIPT=$1

# The cluster's processes must inherit neither the lock nor the pipes of a test that may be gone.
cluster() {
  bash "$SCRIPT" "$1" </dev/null &>"$KUBE_DIR/$1.log" 9>&- && return
  tail -n 30 "$KUBE_DIR/$1.log" >&2
  return 1
}

exec 9>"$KUBE_DIR/lock"
if ! flock --nonblock 9; then
  echo "another test is using the cluster in $KUBE_DIR" >&2
  exit 1
fi
trap 'cluster down' EXIT
# A run that was killed may have left its cluster behind.
cluster down
cluster up
echo '{"event": "ready"}'
cat >/dev/null
