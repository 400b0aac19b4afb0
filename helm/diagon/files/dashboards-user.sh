#!/bin/bash
# Gives the user kibanaserver the password of the file `password` and the role kibana_server, unless it can log in already. It connects to HOST instead of
# the host in URL, which is the name in the certificate. The files `admin-password` and, if it exists, `ca.crt` are in its directory too.
set -euo pipefail
cd "$(dirname "$0")"
options=(-sS --fail-with-body --max-time 30 --connect-to "::$HOST:" -H 'Content-Type: application/json')
[ ! -s ca.crt ] || options+=(--cacert ca.crt)

call() { # USER PASSWORD_FILE PATH [OPTION…]. No password is an argument, because other processes can read those
  curl "${options[@]}" -H @<(echo "Authorization: Basic $(printf '%s:%s' "$1" "$(<"$2")" | base64 -w0)") "$URL/_plugins/_security/$3" "${@:4}"
}

call kibanaserver password authinfo >/dev/null 2>&1 ||
  printf '{"password": "%s", "opendistro_security_roles": ["kibana_server"]}' "$(sed 's/["\\]/\\&/g' password)" |
  call admin admin-password api/internalusers/kibanaserver -X PUT --data-binary @-
