#!/bin/sh
# As in RocketMQ's image, the first argument or NODE_ROLE can name a server. Any other command runs as it is.
case ${1-} in
  nameserver | broker | controller)
    role=$1
    shift
    ;;
  '' | -*) role=${NODE_ROLE-} ;;
  *) exec "$@" ;;
esac

case $role in
  nameserver) exec mqnamesrv "$@" ;;
  broker) exec mqbroker "$@" ;;
  controller) exec mqcontroller "$@" ;;
esac
if [ -z "$role" ] && [ $# = 0 ]; then exec mqadmin help; fi
echo "$0: expected a command, or nameserver, broker or controller in NODE_ROLE, found '${role:-$1}'" >&2
exit 2
