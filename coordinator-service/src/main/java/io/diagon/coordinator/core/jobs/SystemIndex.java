package io.diagon.coordinator.core.jobs;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.index.CreateIndexParser;
import io.diagon.dsl.json.Json;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.CreateIndexCommand;

/** A hidden index that the coordinators keep for jobs. They create it at its first write. */
public enum SystemIndex {
    /** A document for each job. Only the sweep of the {@link JobRunner} searches it, so it is rarely refreshed. */
    JOBS(IndexNames.JOBS, "30s", """
        {"is_pending": {"type": "boolean"}}"""),

    /** The searchable records of alerts. The state of its monitor decides about an alert that has not ended. */
    ALERTS(IndexNames.ALERTS, "1s", """
        {"monitor_id": KEYWORD, "monitor_name": TEXT, "trigger_id": KEYWORD, "trigger_name": TEXT,
         "state": KEYWORD, "severity": KEYWORD, "monitor_user": {"properties": {"backend_roles": KEYWORD}},
         "start_time": DATE, "last_notification_time": DATE, "acknowledged_time": DATE, "end_time": DATE,
         "found_time": DATE, "workflow_id": KEYWORD}"""),
    /** A record for each document that a query of a document monitor has matched. */
    FINDINGS(IndexNames.FINDINGS, "1s", """
        {"id": KEYWORD, "monitor_id": KEYWORD, "monitor_name": TEXT, "index": KEYWORD, "related_doc_ids": KEYWORD,
         "queries": {"properties": {"id": KEYWORD, "name": TEXT, "tags": TEXT}}, "reader": KEYWORD,
         "timestamp": DATE}"""),

    /** The comments of users on alerts. */
    COMMENTS(IndexNames.COMMENTS, "1s", """
        {"entity_id": KEYWORD, "entity_type": KEYWORD, "content": TEXT, "user": KEYWORD, "created_time": DATE,
         "last_updated_time": DATE, "owner": KEYWORD, "backend_roles": KEYWORD}"""),
    /** The asynchronous searches with their results. */
    SEARCHES(IndexNames.SEARCHES, "1s", """
        {"owner": KEYWORD, "bytes": {"type": "long"}, "expiration_time_in_millis": DATE}"""),
    /** A copy of the monitors for their {@code _search}, which brings it up to date first. */
    MONITORS(IndexNames.MONITORS, "1s", """
        {"monitor": {"properties": {"name": TEXT, "type": KEYWORD, "monitor_type": KEYWORD, "owner": TEXT,
           "enabled": {"type": "boolean"}, "enabled_time": DATE, "last_update_time": DATE,
           "user": {"properties": {"name": TEXT, "backend_roles": TEXT}},
           "schedule": {"properties": {"cron": {"properties": {"expression": TEXT, "timezone": KEYWORD}},
             "period": {"properties": {"interval": {"type": "long"}, "unit": KEYWORD}}}},
           "inputs": {"type": "nested", "properties": {"search": {"properties": {"indices": TEXT}}}},
           "triggers": {"type": "nested", "properties": {
             "query_level_trigger": TRIGGER, "document_level_trigger": TRIGGER,
             "bucket_level_trigger": TRIGGER, "ppl_trigger": TRIGGER}}}}}""");

    private final String indexName;
    private final String refreshInterval;
    private final String fields;

    SystemIndex(String indexName, String refreshInterval, String fields) {
        this.indexName = indexName;
        this.refreshInterval = refreshInterval;
        this.fields = fields;
    }

    /** One of the names that {@link IndexNames#isSystem} guards. */
    public String indexName() {
        return indexName;
    }

    /** Whether the state has the index. */
    public boolean existsIn(ClusterState state) {
        return state.indices().containsKey(indexName);
    }

    CreateIndexCommand definition() {
        String properties = fields.replace("TRIGGER", """
                    {"properties": {"id": KEYWORD, "name": TEXT, "severity": KEYWORD,
                      "actions": {"type": "nested", "properties": {"name": TEXT, "destination_id": KEYWORD}}}}""")
                .replace("TEXT", "{\"type\": \"text\", \"fields\": {\"keyword\": KEYWORD}}")
                .replace("KEYWORD", "{\"type\": \"keyword\", \"ignore_above\": 1024}")
                .replace("DATE", "{\"type\": \"date\"}");
        String body = """
            {"settings": {"hidden": true, "number_of_shards": 1, "auto_expand_replicas": "0-1", "priority": 1000,
               "refresh_interval": "%s"},
             "mappings": {"dynamic": false, "properties": %s}}""".formatted(refreshInterval, properties);
        return CreateIndexParser.parse(indexName, Json.parseDefinition(ByteString.copyFromUtf8(body)))
                .build();
    }
}
