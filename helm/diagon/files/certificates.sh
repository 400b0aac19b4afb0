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
