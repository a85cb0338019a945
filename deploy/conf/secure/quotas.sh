#!/bin/sh
# Adds quotas to the running secure example (docs/operations/quotas.md). Run it in the directory where setup.sh ran.
# Usage: sh quotas.sh [NAME_SERVERS]
set -eu
bin=$(cd "$(dirname "$0")/../../bin" && pwd)
name_servers=${1:-127.0.0.1:9876}

quota() {
  ROCKETMQ_HOME=secure sh "$bin/mqadmin" updateQuota --tlsConfig secure/client.conf -n "$name_servers" -c DefaultCluster "$@"
}
# For each user, per second and broker. Keep the sum of all users below what a slave can replicate.
quota -u '*' --sentMessages 5000 --sentBytes 10485760 --readBytes 20971520 --changes 20
# The administrator creates topics in bulk.
quota -u admin --changes 0
