#!/bin/sh
# Resolve symbolic links, so that this script can be linked into a directory on the PATH.
script=$0
while [ -h "$script" ]; do
  target=$(readlink "$script")
  case $target in
    /*) script=$target ;;
    *) script=$(dirname "$script")/$target ;;
  esac
done
root=$(CDPATH= cd -P "$(dirname "$script")/.." && pwd) || exit 1

if ! command -v node >/dev/null; then
  echo "$0: Node.js 26 or later must be on the PATH" >&2
  exit 127
fi

export ROCKETMQ_HOME="${ROCKETMQ_HOME:-$root}"

# Compose files for RocketMQ's image mount files, including security settings, into its versioned home directory.
if [ "$ROCKETMQ_HOME" = "$root" ]; then
  for old in "${root%/*}"/rocketmq-[0-9]*; do
    if [ -f "$old/conf/rmq-proxy.json" ] && [ ! -d "$old/bin" ]; then
      echo "$0: $old/conf/rmq-proxy.json would be ignored: set ROCKETMQ_HOME=$old or move it to $root/conf" >&2
      exit 1
    fi
  done
fi

export BATONMQ_LOG_OUTPUT="${BATONMQ_LOG_OUTPUT:-file}"
exec node "$root/@ENTRY@" "$@"
