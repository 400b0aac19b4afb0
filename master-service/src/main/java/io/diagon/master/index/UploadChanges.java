package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexMetadataOrBuilder;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.upload.BlobCheck;
import io.diagon.protocol.upload.IdleMark;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.RepositorySettings;
import io.diagon.settings.Setting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Records manifests and idle marks. Only the primary of the current term is heard, so a repository needs no conditional
 * writes. Any node may report damaged blobs.
 */
public final class UploadChanges {
    private static final Comparator<ShardUpload> UPLOAD_ORDER =
            Comparator.comparingLong(ShardUpload::getPrimaryTerm).thenComparingLong(ShardUpload::getNumber);
    private static final Comparator<IdleMark> MARK_ORDER =
            Comparator.comparingLong(IdleMark::getPrimaryTerm).thenComparingLong(IdleMark::getNumber);

    private UploadChanges() {}

    /**
     * Ignores late and repeated reports. A shard loses its replicas when it becomes idle, and gets new ones when it
     * wakes.
     */
    public static Decision report(ClusterState state, UploadReports command, long nowMillis) {
        Map<String, List<UploadReports.Report>> byIndex = command.getReportsList().stream()
                .collect(Collectors.groupingBy(report -> report.getShard().getIndexUuid()));
        List<ClusterRecord> records = new ArrayList<>();
        byIndex.forEach((uuid, reports) -> state.indexByUuid(uuid).ifPresent(index -> {
            IndexMetadata.Builder changed = index.toBuilder();
            reports.stream()
                    .filter(report ->
                            report.hasCheck() || (Uploads.isEnabled(index) && isFromPrimary(state, index, report)))
                    .filter(report -> !wakesOnLeavingNode(state, index, report))
                    .filter(report -> !idlesBeforeItsStart(state, report))
                    .forEach(report -> apply(changed, report));
            if (!changed.getUploadsMap().equals(index.getUploadsMap())) {
                records.addAll(ReplicaCounts.apply(state, changed.build(), nowMillis));
            }
        }));
        return new Decision(records);
    }

    private static boolean isFromPrimary(ClusterState state, IndexMetadata index, UploadReports.Report report) {
        int shard = report.getShard().getNumber();
        long term = report.hasUpload()
                ? report.getUpload().getPrimaryTerm()
                : report.getMark().getPrimaryTerm();
        return state.primary(index.getUuid(), shard)
                        .filter(primary -> report.hasUpload()
                                ? !primary.getNodeId().isEmpty()
                                : ShardCopies.isInSync(index, primary))
                        .isPresent()
                && index.getPrimaryTerms(shard) == term;
    }

    /**
     * Only beside an active primary do the other copies leave the in-sync set. One that stayed could be promoted with
     * operations that the manifest lacks. The primary repeats its report.
     */
    private static boolean idlesBeforeItsStart(ClusterState state, UploadReports.Report report) {
        return report.getMark().getIdle()
                && state.primary(
                                report.getShard().getIndexUuid(),
                                report.getShard().getNumber())
                        .filter(ShardCopies::isActive)
                        .isEmpty();
    }

    /** Such a node may stop with the only copy of the next write. So the write waits for the next primary. */
    private static boolean wakesOnLeavingNode(ClusterState state, IndexMetadata index, UploadReports.Report report) {
        int shard = report.getShard().getNumber();
        return report.hasMark()
                && Uploads.isIdle(index, shard)
                && state.primary(index.getUuid(), shard)
                        .map(primary -> state.node(primary.getNodeId()))
                        .filter(Node::getLeaving)
                        .isPresent();
    }

    private static void apply(IndexMetadata.Builder index, UploadReports.Report report) {
        int shard = report.getShard().getNumber();
        ShardUpload known = index.getUploadsOrDefault(shard, ShardUpload.getDefaultInstance());
        if (report.hasCheck() && index.containsUploads(shard)) {
            index.putUploads(shard, withCheck(known.toBuilder(), report.getCheck()));
        } else if (UPLOAD_ORDER.compare(report.getUpload(), known) > 0) {
            index.putUploads(
                    shard, withCheck(report.getUpload().toBuilder().setMark(known.getMark()), known.getCheck()));
        } else if (index.containsUploads(shard) && MARK_ORDER.compare(report.getMark(), known.getMark()) > 0) {
            index.putUploads(shard, known.toBuilder().setMark(report.getMark()).build());
        }
    }

    private static ShardUpload withCheck(ShardUpload.Builder upload, BlobCheck check) {
        return (check.equals(BlobCheck.getDefaultInstance()) ? upload.clearCheck() : upload.setCheck(check)).build();
    }

    /**
     * @throws SearchException ILLEGAL_ARGUMENT if the index cannot use its repository, or has settings that need one
     */
    static void checkSettings(ClusterState state, IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        if (Uploads.isEnabled(index)) {
            requireWritable(state, IndexSettings.REPOSITORY, Uploads.repository(index));
        } else if (!Snapshots.isRemote(index)) {
            for (Setting<?> setting : Uploads.DEPENDENT_SETTINGS) {
                if (!setting.in(settings).equals(setting.in(Map.of()))) {
                    throw invalid("[" + setting.name() + "] needs [" + IndexSettings.REPOSITORY.name() + "]");
                }
            }
        }
    }

    static void requireWritable(ClusterState state, Setting<String> setting, String name) {
        Repository repository = state.snapshots().getRepositoriesMap().get(name);
        if (repository == null || RepositorySettings.READONLY.in(repository.getSettingsMap())) {
            throw invalid("[" + setting.name() + "] names a repository that is missing or read-only [" + name + "]");
        }
    }

    /** The segments of the first index may be nowhere else. */
    static void requireSameRepository(IndexMetadata before, IndexMetadataOrBuilder after) {
        String name = Uploads.repository(before);
        if (!name.isEmpty() && !name.equals(Uploads.repository(after))) {
            throw invalid(
                    "[" + IndexSettings.REPOSITORY.name() + "] of index [" + before.getName() + "] cannot change from ["
                            + name + "]; block its writes, take a snapshot, " + "and restore that with another value");
        }
    }
}
