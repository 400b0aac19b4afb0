package io.diagon.ingest.document;

import java.util.List;
import java.util.Set;

/** The names of the metadata fields, which are beside the fields of the source. */
public final class Metadata {
    public static final String INDEX = "_index";
    public static final String ID = "_id";
    public static final String ROUTING = "_routing";
    public static final String VERSION = "_version";
    public static final String VERSION_TYPE = "_version_type";
    public static final String IF_SEQ_NO = "_if_seq_no";
    public static final String IF_PRIMARY_TERM = "_if_primary_term";

    /** In the order of responses. */
    public static final List<String> NAMES =
            List.of(INDEX, ID, ROUTING, VERSION, VERSION_TYPE, IF_SEQ_NO, IF_PRIMARY_TERM);

    private static final Set<String> SET = Set.copyOf(NAMES);

    private Metadata() {}

    /** Whether the field is one of {@link #NAMES}. */
    public static boolean contains(String field) {
        return SET.contains(field);
    }
}
