#!/bin/bash
# Logs in, writes, searches, aggregates and deletes through the REST API, and checks the responses. It connects to HOST instead of the host in URL, which
# is the name in the certificate. It uses the files `password` and `ca.crt` of its directory if they exist.
set -euo pipefail
cd "$(dirname "$0")"
index=${INDEX:-helm-test-$RANDOM$RANDOM}
options=(-sS --max-time 90 --connect-to "::$HOST:" -H 'Content-Type: application/json' -w '%{http_code}')
[ ! -s ca.crt ] || options+=(--cacert ca.crt)
login=

fail() { echo "FAILED: $*" >&2; exit 1; }

call() { # METHOD PATH [BODY]: sends a request and sets status and body. The password is not an argument, because other processes can read those
  body=$(curl "${options[@]}" -H @<(echo "$login") -X "$1" "$URL$2" ${3:+--data-binary "$3"}) || fail "$1 $2: no response"
  status=${body: -3}
  body=${body%???}
}

expect() { # STATUS TEXT NAME: checks the last response
  [ "$status" = "$1" ] || fail "$3: status $status instead of $1: $body"
  case $body in
    *"$2"*) echo "ok: $3" ;;
    *) fail "$3: expected $2 in: $body" ;;
  esac
}

if [ -f password ]; then
  call GET /
  expect 401 '' "a request without a password is refused"
  login="Authorization: Basic $(printf 'admin:%s' "$(<password)" | base64 -w0)"
  call GET /_plugins/_security/authinfo
  expect 200 '"user_name":"admin"' "admin logs in with the password of the Secret"
fi

trap 'call DELETE "/$index" || true' EXIT

call GET '/_cluster/health?wait_for_status=yellow&timeout=60s'
expect 200 '"timed_out":false' "the cluster is yellow or green"

call PUT "/$index" '{"settings":{"number_of_shards":2},"mappings":{"properties":{"title":{"type":"text"},"kind":{"type":"keyword"},"pages":{"type":"integer"}}}}'
expect 200 '"acknowledged":true' "an index is created"

call POST "/$index/_bulk?refresh=true" '{"index":{"_id":"1"}}
{"title":"a tale of two cities","kind":"novel","pages":400}
{"index":{"_id":"2"}}
{"title":"tales of the unexpected","kind":"stories","pages":300}
{"index":{"_id":"3"}}
{"title":"invisible cities","kind":"novel","pages":200}
'
expect 200 '"errors":false' "documents are written"

call GET "/$index/_doc/2"
expect 200 '"title":"tales of the unexpected"' "a document is read"

call POST "/$index/_search" '{"query":{"match":{"title":"cities"}}}'
expect 200 '"total":{"value":2,"relation":"eq"}' "a search finds the documents"
expect 200 '"failed":0' "every shard answered"

call POST "/$index/_search" '{"size":0,"aggs":{"kinds":{"terms":{"field":"kind"},"aggs":{"pages":{"sum":{"field":"pages"}}}}}}'
expect 200 '{"key":"novel","doc_count":2,"pages":{"value":600.0}}' "an aggregation is correct"

call DELETE "/$index/_doc/1?refresh=true"
expect 200 '"result":"deleted"' "a document is deleted"

call GET "/$index/_count"
expect 200 '"count":2' "the document is not found any more"

call DELETE "/$index"
expect 200 '"acknowledged":true' "the index is deleted"
trap - EXIT
echo "all checks passed"
