package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code dest} of {@code _reindex}.
 *
 * @param routing {@code keep}, {@code discard} or a routing value after {@code =}
 * @param pipeline null: the setting of the index decides
 */
record ReindexDestination(
        String index,
        WriteOperation.Type type,
        VersionType versionType,
        String routing,
        @Nullable String pipeline,
        boolean requiresAlias) {
    static ReindexDestination parse(Json json, boolean requiresAlias) {
        String index = "";
        WriteOperation.Type type = WriteOperation.Type.INDEX;
        VersionType versionType = VersionType.INTERNAL;
        String routing = "keep";
        String pipeline = null;
        for (Map.Entry<String, Json> member : json.members().entrySet()) {
            String value = member.getValue().asText();
            switch (member.getKey()) {
                case "index" -> index = value;
                case "op_type" ->
                    type = switch (value) {
                        case "index" -> WriteOperation.Type.INDEX;
                        case "create" -> WriteOperation.Type.CREATE;
                        default ->
                            throw member.getValue()
                                    .invalid("opType must be 'create' or 'index', found: [" + value + "]");
                    };
                case "version_type" -> versionType = WriteValidation.parseVersionType(value);
                case "routing" -> routing = value;
                case "pipeline" -> pipeline = value;
                default ->
                    throw member.getValue().malformed("[dest] unknown or unsupported field [" + member.getKey() + "]");
            }
        }
        if (index.isEmpty()) {
            throw SearchException.validation("index is missing");
        }
        if (!Set.of("keep", "discard").contains(routing) && !routing.startsWith("=")) {
            throw SearchException.validation("routing must be unset, [keep], [discard] or [=<some new value>]");
        }
        return new ReindexDestination(index, type, versionType, routing, pipeline, requiresAlias);
    }

    BulkItem item(FoundDocument hit) {
        FetchedDocument document = hit.withSource();
        WriteOperation.Builder operation = WriteOperation.newBuilder()
                .setType(type)
                .setId(document.getId())
                .setVersionType(versionType)
                .setSource(document.getSource());
        if (versionType != VersionType.INTERNAL) {
            operation.setVersion(document.getVersion());
        }
        switch (routing) {
            case "keep" -> operation.setRouting(document.getRouting());
            case "discard" -> {}
            default -> operation.setRouting(routing.substring(1));
        }
        WriteOperation built = operation.build();
        return new BulkItem(
                index, built, requiresAlias, WriteValidation.check(built, index).orElse(null), pipeline);
    }
}
