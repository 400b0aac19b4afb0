package io.diagon.coordinator.http;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;

/** Shows the revision of a stored object as the version of a document, as OpenSearch's plugins have it. */
public final class Revisions {
    private static final long PRIMARY_TERM = 1;
    private static final Parameter<Long> IF_SEQ_NO = Parameter.number("if_seq_no");
    private static final Parameter<Long> IF_PRIMARY_TERM = Parameter.number("if_primary_term");
    public static final ParameterSet PARAMETERS = ParameterSet.of(IF_SEQ_NO, IF_PRIMARY_TERM);

    private Revisions() {}

    /** The members {@code _id}, {@code _version}, {@code _seq_no} and {@code _primary_term}. */
    public static Json of(String id, long revision) {
        return Json.of(id)
                .under("_id")
                .with("_version", Json.of(revision))
                .with("_seq_no", Json.of(revision - 1))
                .with("_primary_term", Json.of(PRIMARY_TERM));
    }

    /** The response to a deletion. Clients require the members of a document, and the one copy is the cluster state. */
    public static Json ofDeleted(String id, long revision) {
        return of(id, revision + 1)
                .with("_index", Json.of(IndexNames.JOBS))
                .with("result", Json.of("deleted"))
                .with(
                        "_shards",
                        Json.of(1).under("total").with("successful", Json.of(1)).with("failed", Json.of(0)));
    }

    /**
     * Fails with {@code VERSION_CONFLICT} if the request names another revision.
     *
     * @param isRequired whether it also fails if the request names none
     */
    public static void check(RestRequest request, String id, long revision, boolean isRequired) {
        long seqNo = revision - 1;
        if (request.get(IF_PRIMARY_TERM, PRIMARY_TERM) != PRIMARY_TERM
                || request.get(IF_SEQ_NO, seqNo) != seqNo
                || (isRequired && !request.has(IF_SEQ_NO))) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + id + "]: version conflict, current document has seqNo [" + seqNo + "] and primary term ["
                            + PRIMARY_TERM + "]");
        }
    }
}
