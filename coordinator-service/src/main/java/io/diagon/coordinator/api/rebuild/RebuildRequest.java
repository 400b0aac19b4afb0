package io.diagon.coordinator.api.rebuild;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.dsl.json.Json;
import io.diagon.index.FieldTypes;
import io.diagon.index.StoredSource;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RebuildCommand;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.FieldMapping;
import java.util.ArrayList;
import java.util.List;

/** The body of {@code POST _rebuild}. Immutable. */
record RebuildRequest(Json mappings, AnalysisSettings analysis, Rebuild rebuild) {

    /**
     * @param pipeline the stored definition of the one that the body names
     * @param perSecond infinite: no limit
     */
    static RebuildRequest parse(Json body, ByteString pipeline, boolean isDryRun, double perSecond) {
        body.allowOnly("_rebuild", "mappings", "settings", "pipeline", "switch");
        String mode = body.textOr("switch", "auto");
        if (!mode.equals("auto") && !mode.equals("manual")) {
            throw body.invalid("[switch] must be [auto] or [manual]");
        }
        Json mappings = body.find("mappings").orElse(Json.EMPTY_OBJECT);
        SettingsParser.Parsed settings =
                SettingsParser.parse(body.find("settings").orElse(Json.EMPTY_OBJECT));
        Rebuild rebuild = Rebuild.newBuilder()
                .setRequestHash(Hashing.sha256()
                        .hashBytes(body.toBytes().concat(pipeline).toByteArray())
                        .toString())
                .putAllSettings(settings.values())
                .addAllRemovedSettings(settings.removed())
                .addAllChangedFields(MappingEdit.changedFields(mappings))
                .setPipeline(body.textOr("pipeline", ""))
                .setIsManual(mode.equals("manual"))
                .setIsDryRun(isDryRun)
                .setRequestsPerSecond(limit(perSecond))
                .build();
        return new RebuildRequest(mappings, settings.analysis(), rebuild);
    }

    /** As {@code Rebuild.requests_per_second} has it. */
    static double limit(double perSecond) {
        return Double.isInfinite(perSecond) ? 0 : perSecond;
    }

    /** Whether the same request has started the running rebuild of the index. Clients repeat slow requests. */
    boolean runsOn(IndexMetadata index) {
        return !rebuild.getIsDryRun()
                && Replacements.runningRebuild(index)
                        .filter(other ->
                                !other.getIsDryRun() && other.getRequestHash().equals(rebuild.getRequestHash()))
                        .isPresent();
    }

    /** Whether the same request has rebuilt the index last. Its pipeline must not change the documents twice. */
    boolean hasRebuilt(IndexMetadata index) {
        boolean hasChanges = !mappings.members().isEmpty()
                || !rebuild.getPipeline().isEmpty()
                || rebuild.getSettingsCount() > 0
                || analysis.getSerializedSize() > 0;
        return hasChanges
                && !rebuild.getIsDryRun()
                && !index.hasSplit()
                && index.getReplacementsCount() > 0
                && index.getReplacementsList().getLast().getRequestHash().equals(rebuild.getRequestHash())
                && index.getSettingsMap()
                        .entrySet()
                        .containsAll(rebuild.getSettingsMap().entrySet())
                && rebuild.getRemovedSettingsList().stream().noneMatch(index::containsSettings)
                && (!rebuild.getPipeline().isEmpty() || !MappingEdit.changes(index.getMapping(), mappings));
    }

    ClusterCommand.Builder toCommand(IndexMetadata source) {
        return ClusterCommand.newBuilder()
                .setStartRebuild(RebuildCommand.newBuilder()
                        .setSourceUuid(source.getUuid())
                        .setMapping(MappingEdit.apply(source.getMapping(), mappings))
                        .setMappingVersion(source.getMappingVersion())
                        .setAnalysis(analysis)
                        .setRebuild(rebuild));
    }

    /** Sentences about the effects that the request does not show. */
    List<String> warnings(ClusterState state, IndexMetadata source, IndexMetadata target) {
        List<String> warnings = new ArrayList<>();
        String name = source.hasBacking() ? source.getBacking().getDataStream() : source.getName();
        List<FieldMapping> ofTemplates =
                IndexTemplates.forIndex(state, name, false).getMapping().getPropertiesList();
        MappingEdit.leaves(mappings, "").forEach((path, definition) -> {
            FieldMapping built = FieldTypes.find(target.getMapping().getPropertiesList(), path);
            FieldMapping ofTemplate = FieldTypes.find(ofTemplates, path);
            if (definition.isNull() && built != null) {
                warnings.add("dynamic mapping brings the field back, because documents have it [" + path + "]");
            }
            if (ofTemplate != null && !ofTemplate.equals(built)) {
                warnings.add("a template gives new indices another definition of the field [" + path + "]");
            }
            source.getAliasesMap().forEach((alias, metadata) -> {
                if (metadata.getFilter().toStringUtf8().contains(path)) {
                    warnings.add(
                            "the filter of alias [" + alias + "] may match other documents by field [" + path + "]");
                }
            });
        });
        if (!StoredSource.isWhole(target.getMapping())) {
            warnings.add("the values that [_source] leaves out are lost, and no later rebuild is possible");
        }
        return warnings;
    }
}
