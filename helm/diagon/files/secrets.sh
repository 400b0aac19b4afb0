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
