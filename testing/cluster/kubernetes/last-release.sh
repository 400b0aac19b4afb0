# The checks of `run` that upgrade a cluster of the last release, as docs/guides/operations/upgrade.md says. It has security, a bucket, idle shards, an index
# policy and a snapshot policy. Each must work after each step.

last_release() {
  last_tag=$(app_version "$LAST_RELEASE")
  last_values=(--set remoteStore.enabled=true --set remoteStore.repository.type=fs --set remoteStore.existingClaim=bucket
    --set snapshots.enabled=true --set snapshots.name=remote-store --set 'snapshots.policy.schedule=* * * * *')
  steps=0 acknowledged=0
  check "$last_tag with security, a bucket, idle shards, policies and snapshots" install_last_release
  check "helm upgrade from $last_tag to $tag, no request failed" counting lu upgrade_last_release
  check "helm rollback to $last_tag, no request failed" counting lr roll_back_to_last_release
  check "upgraded again and finished, no request failed" counting lf finish_last_release
  check "a snapshot of $last_tag restored, and its index rebuilt, no request failed" counting lb use_new_features
}

counting() { # PREFIX COMMAND: runs it under load, and then counts the documents of all steps
  under_load "$1" strict "$2" && acknowledged=$((acknowledged + $(grep -oP '\d+(?= documents acknowledged)' "$work/load"))) &&
    call POST /load/_refresh >/dev/null && expect '/load/_count?q=text:document' ".count == $acknowledged"
}

install_last_release() {
  clean && storage && kubectl create namespace "$ns" && shared_volume && home=$LAST_RELEASE tag=$last_tag install "${last_values[@]}" || return 1
  eventually 60 expect '/_cluster/settings?flat_settings=true' '.persistent["cluster.remote_store.repository"] == "remote-store"' &&
    accepts /_cluster/settings '{"persistent": {"plugins.index_state_management.job_interval": 1}}' && bulk_through_ingress &&
    accepts /idle '{"settings": {"number_of_shards": 2, "index.remote_store.upload_interval": "2s", "index.remote_store.idle_after": "5s"}}' &&
    call PUT /_plugins/_ism/policies/logs '{"policy": {"default_state": "hot", "ism_template": {"index_patterns": ["*logs*"]},
      "states": [{"name": "hot", "actions": [{"rollover": {"min_doc_count": 1}}]}]}}' | jq -e ._id &&
    accepts /_index_template/logs '{"index_patterns": ["logs"], "data_stream": {}}' &&
    call PUT /_plugins/_security/api/roles/seventh '{"index_permissions": [{"index_patterns": ["load"], "allowed_actions": ["read"],
      "dls": "{\"term\": {\"rest\": \"r0\"}}", "fls": ["~value"]}]}' | jq -e '.status == "CREATED"' &&
    call PUT /_plugins/_security/api/internalusers/reader "{\"password\": \"$password\", \"opendistro_security_roles\": [\"seventh\"]}" &&
    all_works "$last_tag" && call PUT '/_snapshot/remote-store/before?wait_for_completion=true' | jq -e '.snapshot.state == "SUCCESS"'
}

all_works() { # TAG
  local snapshots
  rolled && [ "$(images)" = "$1" ] && green && whole_bulk && snapshots=$(call GET '/_snapshot/remote-store/*' | jq -e '.snapshots | length') || return 1
  user=reader expect '/load/_search?q=text:bulk' '.hits.total.value == 2858 and all(.hits.hits[]._source; .rest == "r0" and .value == null)' &&
    user=reader expect /idle/_count '.status == 403' && expect /idle/_count ".count == $steps and ._shards.failed == 0" || return 1
  steps=$((steps + 1))
  call POST '/idle/_doc?refresh=true' '{"text": "wakes its shard"}' | jq -e '.result == "created"' &&
    call POST '/logs/_doc?refresh=true' '{"@timestamp": 0}' | jq -e '.result == "created"' &&
    eventually 300 expect /_data_stream/logs ".data_streams[0].generation == $steps + 1" && expect /logs/_count ".count == $steps" &&
    eventually 180 expect '/_snapshot/remote-store/*' ".snapshots | length > $snapshots and (max_by(.start_time_in_millis).state == \"SUCCESS\")" &&
    eventually 120 expect '/_cat/shards/idle?format=json' 'all(.prirep != "r")'
}

upgrade_last_release() {
  install "${last_values[@]}" --timeout 15m && all_works "$tag" && helm_test && call POST /load/_rebuild '{}' | grep 'finish the upgrade first'
}

roll_back_to_last_release() { helm rollback "$release" 1 --namespace "$ns" --wait --timeout 15m && all_works "$last_tag"; }

finish_last_release() {
  install "${last_values[@]}" --timeout 15m && rolled && upgrade --set featureLevel=2 && eventually 120 expect /_cluster/feature_level '.level == 2' && all_works "$tag" &&
    expect /_cluster/health '.failing_cluster_manager_duties // [] | length == 0'
}

use_new_features() {
  call POST '/_snapshot/remote-store/before/_restore?wait_for_completion=true' '{"indices": "load", "rename_pattern": "load", "rename_replacement": "before"}' &&
    expect /before/_count '.count == 20000' &&
    call POST /load/_rebuild '{"settings": {"number_of_shards": 2}, "mappings": {"properties": {"value": {"type": "double"}}}}' &&
    eventually 180 expect /load/_rebuild '.rebuilds[0].phase == "done"' && all_works "$tag"
}
