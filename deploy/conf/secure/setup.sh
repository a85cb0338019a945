#!/bin/sh
# Creates ./secure with certificates, random passwords and a complete configuration for each node. Needs OpenSSL 3.
# Usage: sh setup.sh [NAMES]    NAMES: all addresses of the nodes, such as IP:10.0.0.1,DNS:mq.example.com
set -eu
templates=$(cd "$(dirname "$0")" && pwd)
names=${1:-IP:127.0.0.1,DNS:localhost}
umask 077
mkdir secure secure/conf
cd secure

certificate() {
  name=$1
  shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
    -subj "/CN=BatonMQ $name" -keyout "$name.key" -out "$name.crt" "$@"
}
issue() {
  certificate "$@" -days 365 -CA authority.crt -CAkey authority.key -addext basicConstraints=CA:FALSE
}
certificate authority -days 3650 -addext basicConstraints=critical,CA:TRUE
issue node -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=$names"
# Not valid for a server, so a client cannot pose as a node.
issue client -addext extendedKeyUsage=clientAuth

cluster=$(openssl rand -hex 24)
admin=$(openssl rand -hex 24)
for node in namesrv broker-n0 broker-n1 proxy; do
  cat "$templates/$node.conf" "$templates/common.conf" - >"$node.conf" <<END
innerClientAuthenticationCredentials = {"accessKey":"cluster","secretKey":"$cluster"}
END
done
# A proxy fetches all users from the brokers.
for node in namesrv broker-n0 broker-n1; do
  printf 'initAuthenticationUser = {"username":"admin","password":"%s"}\n' "$admin" >>"$node.conf"
done
cat "$templates/client.conf" >client.conf
printf 'accessKey: admin\nsecretKey: "%s"\n' "$admin" >conf/tools.yml
