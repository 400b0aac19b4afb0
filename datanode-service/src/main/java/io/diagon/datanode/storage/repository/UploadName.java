package io.diagon.datanode.storage.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.upload.ShardUpload;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the blobs of one upload: {@code indices/CLUSTER/REPOSITORY/INDEX/SHARD/TERM-NUMBER-KIND-RANDOM_EPOCH}. Each
 * cluster and each name of a repository has a root of its own, so two incarnations never write the same name.
 *
 * @param number ascends within the term. A primary begins the next upload only when the last one is recorded, or will
 *     never be reported.
 * @param epoch of the claim of the uploader, see {@link Ownership}; 0: the name has none
 */
public record UploadName(String root, ShardKey shard, long term, long number, long epoch) {
    /** The uploads of a later owner are newer than all uploads of an earlier one. */
    static final Comparator<UploadName> ORDER = Comparator.comparingLong(UploadName::epoch)
            .thenComparingLong(UploadName::term)
            .thenComparingLong(UploadName::number);

    static final String INDICES = "indices";
    private static final Pattern BLOB = Pattern.compile(
            "(" + INDICES + "/[^/]+/[^/]+)/([^/]+)/(\\d{1,9})/(\\d{1,18})-(\\d{1,18})-[^/]+?(?:_(\\d{1,18}))?");

    /** Returns {@code indices/CLUSTER/REPOSITORY}. The name is URL-encoded, including its dots. */
    public static String root(ClusterState state, String repository) {
        return INDICES + "/" + state.clusterUuid() + "/"
                + URLEncoder.encode(repository, StandardCharsets.UTF_8).replace(".", "%2E");
    }

    /** The beginning of the names of all blobs that the primaries of the shard upload. */
    public static String prefix(String root, ShardKey shard) {
        return root + "/" + shard.indexUuid() + "/" + shard.number() + "/";
    }

    /** Parses the full name of a blob; empty if it is not from an upload. A missing epoch is 0. */
    public static Optional<UploadName> of(String blob) {
        Matcher parts = BLOB.matcher(blob);
        return parts.matches()
                ? Optional.of(new UploadName(
                        parts.group(1),
                        new ShardKey(parts.group(2), Integer.parseInt(parts.group(3))),
                        Long.parseLong(parts.group(4)),
                        Long.parseLong(parts.group(5)),
                        parts.group(6) == null ? 0 : Long.parseLong(parts.group(6))))
                : Optional.empty();
    }

    String clusterUuid() {
        return root.substring(INDICES.length() + 1, root.lastIndexOf('/'));
    }

    String newBlob(String kind) {
        return prefix(root, shard) + term + "-" + number + "-" + kind + "-"
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()) + (epoch == 0 ? "" : "_" + epoch);
    }

    /**
     * Whether the masters will record this upload no more. False if the state lacks the index.
     *
     * @param skippedTerms the terms of the state are so much higher than the last ones that the masters knew
     */
    public boolean isFinished(ClusterState state, long skippedTerms) {
        return state.indexByUuid(shard.indexUuid())
                .filter(index -> shard.number() < index.getNumberOfShards())
                .map(index -> {
                    ShardUpload recorded = Uploads.of(index, shard.number());
                    return term < index.getPrimaryTerms(shard.number()) - skippedTerms
                            || (term == recorded.getPrimaryTerm() && number <= recorded.getNumber());
                })
                .orElse(false);
    }
}
