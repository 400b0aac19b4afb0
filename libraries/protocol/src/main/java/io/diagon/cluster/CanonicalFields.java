package io.diagon.cluster;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldParameter;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.DynamicTemplate;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives parameters with the same meaning the same form, which is the one that OpenSearch returns. The cluster state
 * keeps the form that the user has sent. Immutable.
 */
public final class CanonicalFields {
    private static final String DEFAULT_ANALYZER = "default";
    private static final String QUOTE_ANALYZER = FieldParameter.SEARCH_QUOTE_ANALYZER.key();

    /** Of the parameters that are kept as JSON, without quotes. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "term_vector",
            "no",
            "meta",
            "{}",
            "similarity",
            "null",
            "skip_list",
            "false",
            "points_only",
            "false",
            "distance_error_pct",
            "0.025",
            "locale",
            "ROOT");

    private static final Set<String> FLAGS = Set.of("skip_list", "preserve_position_increments");

    /** The defaults of the index; empty: none. */
    private final String searchAnalyzer;

    private final String quoteAnalyzer;

    private CanonicalFields(Map<String, String> settings) {
        searchAnalyzer = ifDefined("default_search", settings);
        quoteAnalyzer = ifDefined("default_search_quoted", settings);
    }

    private static String ifDefined(String analyzer, Map<String, String> settings) {
        String prefix = "index.analysis.analyzer." + analyzer + '.';
        return settings.keySet().stream().anyMatch(name -> name.startsWith(prefix)) ? analyzer : "";
    }

    /** The mapping of an index for responses. */
    public static IndexMapping mappingOf(IndexMetadata index, int featureLevel) {
        if (featureLevel < FeatureLevels.VERSION_1_1) {
            // A master of 1.0 would take another form for a change, if a client sends it back.
            return index.getMapping();
        }
        List<FieldMapping> fields = new CanonicalFields(index.getSettingsMap())
                .convert(index.getMapping().getPropertiesList(), true);
        IndexMapping.Builder mapping =
                index.getMapping().toBuilder().clearProperties().addAllProperties(fields);
        mapping.getDynamicTemplatesBuilderList().stream()
                .filter(each ->
                        each.getMatchMappingType().equals("*") && each.getMatchCount() + each.getPathMatchCount() > 0)
                .forEach(DynamicTemplate.Builder::clearMatchMappingType);
        return mapping.build();
    }

    private List<FieldMapping> convert(List<FieldMapping> fields, boolean isInRoot) {
        return fields.stream()
                .map(field -> withAnalyzers(parametersOf(field, isInRoot))
                        .addAllProperties(convert(field.getPropertiesList(), false))
                        .addAllFields(convert(field.getFieldsList(), false))
                        .build())
                .toList();
    }

    /**
     * Returns the field without its children. Search analyzers stay as they are, because they depend on the index.
     *
     * @param isInRoot whether no object is around the field
     */
    public static FieldMapping.Builder parametersOf(FieldMapping given, boolean isInRoot) {
        FieldMapping.Builder field = given.toBuilder().clearProperties().clearFields();
        if (isText(field) && field.getAnalyzer().equals(DEFAULT_ANALYZER)) {
            field.clearAnalyzer();
        }
        if (field.getFormat().equals("strict_date_optional_time||epoch_millis")) {
            field.clearFormat();
        }
        if (field.getIgnoreAbove() == Integer.MAX_VALUE) {
            field.clearIgnoreAbove();
        }
        if (field.getEnablePositionIncrements()) {
            field.clearEnablePositionIncrements();
        }
        if (FieldTypes.hasPrefixTree(field)) {
            field.clearDocValues();
        }
        if (isInRoot && field.getIncludeInParent()) {
            field.clearIncludeInRoot();
        }
        if (field.hasNullValue()) {
            field.setNullValue(typed(field.getNullValue(), field.getType()));
        }
        given.getOtherParametersMap().forEach((name, json) -> {
            if (unquoted(json).equals(DEFAULTS.get(name))) {
                field.removeOtherParameters(name);
            } else if (FLAGS.contains(name) && unquoted(json).matches("true|false")) {
                field.putOtherParameters(name, ByteString.copyFromUtf8(unquoted(json)));
            } else if (name.equals("locale")) {
                field.putOtherParameters(
                        name, ByteString.copyFromUtf8(json.toStringUtf8().replace('-', '_')));
            }
        });
        return field;
    }

    /** A field names an analyzer if it is not the default, or if a more special one differs from it. */
    private FieldMapping.Builder withAnalyzers(FieldMapping.Builder field) {
        if (!isText(field)) {
            return field.getSearchAnalyzer().equals(field.getAnalyzer()) ? field.clearSearchAnalyzer() : field;
        }
        String index = or(field.getAnalyzer(), DEFAULT_ANALYZER);
        String search = or(field.getSearchAnalyzer(), or(searchAnalyzer, index));
        String quote = or(
                unquoted(field.getOtherParametersOrDefault(QUOTE_ANALYZER, ByteString.EMPTY)),
                or(quoteAnalyzer, search));
        if (quote.equals(or(quoteAnalyzer, search))) {
            field.removeOtherParameters(QUOTE_ANALYZER);
        }
        field.setSearchAnalyzer(search.equals(quote) && search.equals(or(searchAnalyzer, index)) ? "" : search);
        return index.equals(search) && index.equals(quote) ? field : field.setAnalyzer(index);
    }

    /** A value that does not fit the type stays as it is. */
    private static Value typed(Value value, FieldType type) {
        String text =
                switch (value.getKindCase()) {
                    case LONG_VALUE -> Long.toString(value.getLongValue());
                    case UNSIGNED_LONG_VALUE -> Long.toUnsignedString(value.getUnsignedLongValue());
                    case DOUBLE_VALUE -> Double.toString(value.getDoubleValue());
                    case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
                    case STRING_VALUE, KIND_NOT_SET -> value.getStringValue();
                };
        Long whole = Longs.tryParse(text.replaceFirst("\\.0$", ""));
        Double real = Doubles.tryParse(text);
        Value.Builder typed = value.toBuilder();
        return (switch (FieldDeclarations.get(type).basicType()) {
                    case LONG, INTEGER, SHORT, BYTE, UNSIGNED_LONG -> whole == null ? typed : typed.setLongValue(whole);
                    case DOUBLE, FLOAT, HALF_FLOAT, SCALED_FLOAT -> real == null ? typed : typed.setDoubleValue(real);
                    case BOOLEAN -> typed.setBoolValue(text.equals("true"));
                    default -> typed.setStringValue(text);
                })
                .build();
    }

    private static boolean isText(FieldMapping.Builder field) {
        return FieldDeclarations.get(field.getType()).basicType() == FieldType.TEXT;
    }

    private static String unquoted(ByteString json) {
        return json.toStringUtf8().replace("\"", "");
    }

    private static String or(String name, String otherwise) {
        return name.isEmpty() ? otherwise : name;
    }
}
