package io.diagon.coordinator.core.search.model;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.SearchBody;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;

/**
 * The largest queries anywhere in a search, for {@link SearchLimits}. It reads the encoded search, because the
 * reflection of Protobuf took 8 % of the coordinator's time in a mix of small searches.
 */
final class QuerySizes {
    private static final FieldDescriptor TERM =
            TermsQuery.getDescriptor().findFieldByNumber(TermsQuery.VALUES_FIELD_NUMBER);
    private static final FieldDescriptor TOP_HITS =
            Aggregation.getDescriptor().findFieldByNumber(Aggregation.TOP_HITS_FIELD_NUMBER);
    private static final Set<FieldDescriptor> REGEXES = Set.of(
            RegexpQuery.getDescriptor().findFieldByNumber(RegexpQuery.VALUE_FIELD_NUMBER),
            TermsAggregation.getDescriptor().findFieldByNumber(TermsAggregation.INCLUDE_REGEXP_FIELD_NUMBER),
            TermsAggregation.getDescriptor().findFieldByNumber(TermsAggregation.EXCLUDE_REGEXP_FIELD_NUMBER));

    int nestedDepth;
    int termCount;
    int regexLength;

    QuerySizes(SearchBody body) {
        try {
            measure(SearchBody.getDescriptor(), CodedInputStream.newInstance(body.toByteArray()), 0);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** @param around the number of nested queries around the message */
    private void measure(Descriptor type, CodedInputStream in, int around) throws IOException {
        int depth = type.equals(NestedQuery.getDescriptor()) ? around + 1 : around;
        nestedDepth = Math.max(nestedDepth, depth);
        int terms = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))
                    : null;
            if (field == null) {
                in.skipField(tag);
            } else if (field.equals(TERM)) {
                termCount = Math.max(termCount, ++terms);
                in.skipField(tag);
            } else if (field.equals(TOP_HITS) || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                measure(field.equals(TOP_HITS) ? InnerHits.getDescriptor() : field.getMessageType(), in, depth);
                in.popLimit(outerLimit);
            } else if (REGEXES.contains(field)) {
                regexLength = Math.max(regexLength, in.readString().length());
            } else {
                in.skipField(tag);
            }
        }
    }
}
