package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.diagon.cluster.CanonicalFields;
import io.diagon.error.SearchException;
import io.diagon.index.FieldParameter;
import io.diagon.index.FieldTypes;
import io.diagon.index.StoredSource;
import io.diagon.logging.LogValues;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.mapping.VectorMapping;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Merges an update into a mapping. New fields are added; existing fields accept changes of a few parameters only. */
public final class MappingMerge {
    /** Parameters that can change on an existing field. */
    private static final Set<String> UPDATABLE = Set.of(
            "ignore_above",
            "search_analyzer",
            "clockwise",
            "boost",
            "use_similarity",
            "coerce",
            "ignore_malformed",
            "ignore_z_value",
            "copy_to",
            "dynamic",
            "other_parameters",
            "split_queries_on_whitespace",
            "eager_global_ordinals");

    /** The members of {@code other_parameters} that cannot change. */
    private static final List<FieldParameter> FIXED_OTHERS = List.of(
            FieldParameter.TERM_VECTOR, FieldParameter.SIMILARITY, FieldParameter.LOCALE, FieldParameter.SKIP_LIST);

    private record RootParameter(String mapper, String name, Function<IndexMapping, Object> value) {}

    /** They decide what is stored of a document, and where. So they are the same for all documents of an index. */
    private static final List<RootParameter> FIXED = List.of(
            new RootParameter("_doc", "enabled", root -> !root.hasEnabled() || root.getEnabled()),
            new RootParameter("_source", "enabled", StoredSource::isEnabled),
            new RootParameter(
                    "_source",
                    "includes",
                    root -> new TreeSet<>(root.getSourceFilter().getIncludesList())),
            new RootParameter(
                    "_source",
                    "excludes",
                    root -> new TreeSet<>(root.getSourceFilter().getExcludesList())),
            new RootParameter("_routing", "required", IndexMapping::getRoutingRequired),
            new RootParameter("_data_stream_timestamp", "timestamp_field", IndexMapping::getTimestampField));

    private final boolean inferred;

    private MappingMerge(boolean inferred) {
        this.inferred = inferred;
    }

    /**
     * @param inferred the update comes from dynamic mapping. If it conflicts with the current mapping, the current
     *     mapping wins.
     * @param settings of the index
     */
    static IndexMapping merge(
            IndexMapping current, IndexMapping update, boolean inferred, Map<String, String> settings) {
        RequestScope.current().checkCancelled();
        MappingRules.checkExtent(update);
        IndexMapping.Builder merged = current.toBuilder();
        merged.clearProperties()
                .addAllProperties(new MappingMerge(inferred)
                        .mergeFields(current.getPropertiesList(), update.getPropertiesList(), ""));
        if (!inferred) {
            IndexMapping root =
                    update.toBuilder().clearProperties().clearVersion().build();
            if (!root.getDynamicTemplatesList().isEmpty()) {
                merged.clearDynamicTemplates();
            }
            if (!root.getDynamicDateFormatsList().isEmpty()) {
                merged.clearDynamicDateFormats();
            }
            if (root.hasSourceFilter()) {
                merged.clearSourceFilter();
            }
            merged.mergeFrom(root);
            // As in OpenSearch, the first mapping of an index may set everything.
            if (!current.toBuilder().clearVersion().build().equals(IndexMapping.getDefaultInstance())) {
                requireSameRoot(current, merged.build());
            }
        }
        IndexMapping mapping = merged.build();
        MappingRules.check(mapping, settings);
        return mapping;
    }

    private static void requireSameRoot(IndexMapping current, IndexMapping merged) {
        for (RootParameter parameter : FIXED) {
            Object from = parameter.value.apply(current);
            Object to = parameter.value.apply(merged);
            if (!from.equals(to)) {
                throw cannotUpdate(parameter.mapper, parameter.name, from, to);
            }
        }
    }

    private List<FieldMapping> mergeFields(List<FieldMapping> current, List<FieldMapping> update, String prefix) {
        Map<String, FieldMapping> merged = new LinkedHashMap<>();
        current.forEach(field -> merged.put(field.getName(), field));
        for (FieldMapping field : update) {
            RequestScope.current()
                    .spend(prefix.length()
                            + FieldMapping.getDescriptor().toProto().getFieldCount());
            FieldMapping known = merged.get(field.getName());
            merged.put(
                    field.getName(),
                    known == null ? newField(field, prefix) : mergeField(known, field, prefix + field.getName()));
        }
        return new ArrayList<>(merged.values());
    }

    /** Merges the children of a new field too, since an update may name a child twice. */
    private FieldMapping newField(FieldMapping field, String prefix) {
        return field.toBuilder()
                .clearProperties()
                .addAllProperties(mergeFields(List.of(), field.getPropertiesList(), prefix + field.getName() + "."))
                .build();
    }

    private FieldMapping mergeField(FieldMapping known, FieldMapping update, String path) {
        boolean wasObject = FieldTypes.isObject(known.getType());
        boolean isObject = FieldTypes.isObject(update.getType());
        if (wasObject != isObject) {
            if (inferred) {
                return known;
            }
            throw invalid(
                    isObject
                            ? "can't merge a non object mapping [" + path + "] with an object mapping"
                            : "can't merge an object mapping [" + path + "] with a non object mapping");
        }
        FieldMapping.Builder merged = known.toBuilder();
        if (isObject) {
            merged.clearProperties()
                    .addAllProperties(mergeFields(known.getPropertiesList(), update.getPropertiesList(), path + "."));
        }
        if (inferred) {
            return merged.build();
        }
        if (isObject && known.getType() != update.getType()) {
            boolean wasNested = known.getType() == FieldType.NESTED;
            throw invalid("cannot change object mapping from " + (wasNested ? "nested" : "non-nested") + " to "
                    + (wasNested ? "non-nested" : "nested"));
        }
        if (known.getType() != update.getType()) {
            throw invalid("mapper [" + path + "] cannot be changed from type [" + name(known.getType()) + "] to type ["
                    + name(update.getType()) + "]");
        }
        merged.clearFields().addAllFields(mergeFields(known.getFieldsList(), update.getFieldsList(), path + "."));
        // Clients send the mapping back in the form that the API has returned.
        FieldMapping before = CanonicalFields.parametersOf(known, path.equals(known.getName()))
                .build();
        FieldMapping after = CanonicalFields.parametersOf(update, path.equals(known.getName()))
                .build();
        for (FieldParameter parameter : FIXED_OTHERS) {
            if (!text(before, parameter).equals(text(after, parameter))) {
                throw cannotUpdate(path, parameter.key(), text(before, parameter), text(after, parameter));
            }
        }
        for (FieldDescriptor parameter : FieldMapping.getDescriptor().getFields()) {
            if (!UPDATABLE.contains(parameter.getName())
                    && withDefault(before, parameter)
                            .getField(parameter)
                            .equals(withDefault(after, parameter).getField(parameter))) {
                continue;
            }
            if (!parameter.hasPresence() || update.hasField(parameter) || !UPDATABLE.contains(parameter.getName())) {
                mergeParameter(withDefault(known, parameter), withDefault(update, parameter), parameter, merged, path);
            }
        }
        return merged.build();
    }

    /** Protobuf reads an unset flag as false. */
    private static FieldMapping withDefault(FieldMapping field, FieldDescriptor parameter) {
        FieldType type = field.getType();
        boolean isOn =
                switch (parameter.getName()) {
                    case "index",
                            "enabled",
                            "preserve_separators",
                            "enable_position_increments",
                            "positive_score_impact" -> true;
                    case "doc_values" -> FieldTypes.hasDocValuesByDefault(type);
                    case "norms" -> FieldTypes.isFullText(type);
                    default -> false;
                };
        return isOn && !field.hasField(parameter)
                ? field.toBuilder().setField(parameter, true).build()
                : field;
    }

    private static void mergeParameter(
            FieldMapping known,
            FieldMapping update,
            FieldDescriptor parameter,
            FieldMapping.Builder merged,
            String path) {
        String name = parameter.getName();
        if (Set.of("name", "type", "properties", "fields").contains(name)
                || (name.equals("index_options")
                        && FieldTypes.ownIndexOptions(known).equals(FieldTypes.ownIndexOptions(update)))) {
            return;
        }
        if (name.equals("relations")) {
            JoinRelations.checkUpdate(path, known, update);
            merged.setField(parameter, update.getField(parameter));
        } else if (name.equals("norms") && !update.getNorms()) {
            merged.setField(parameter, update.getField(parameter));
        } else if (name.equals("disable_objects") && !update.getDisableObjects()) {
            return; // an update that only adds fields leaves it out
        } else if (name.equals("vector")) {
            VectorMapping.getDescriptor().getFields().stream()
                    .filter(own -> !own.getName().equals("ef_search"))
                    .forEach(own -> requireEqual(known.getVector(), update.getVector(), own, path));
            merged.setVector(update.getVector());
        } else if (name.equals("other_parameters") && known.getType() == FieldType.ICU_COLLATION_KEYWORD) {
            requireEqual(known, update, parameter, path);
        } else if (UPDATABLE.contains(name)) {
            merged.setField(parameter, update.getField(parameter));
        } else {
            requireEqual(known, update, parameter, path);
        }
    }

    private static void requireEqual(Message known, Message update, FieldDescriptor parameter, String path) {
        if (!known.getField(parameter).equals(update.getField(parameter))) {
            throw cannotUpdate(path, parameter.getName(), text(known, parameter), text(update, parameter));
        }
    }

    private static SearchException cannotUpdate(String mapper, String parameter, Object from, Object to) {
        return invalid("Mapper for [" + mapper + "] conflicts with existing mapper:\n\tCannot update parameter ["
                + parameter + "] from [" + LogValues.text(from) + "] to [" + LogValues.text(to) + "]");
    }

    private static String text(Message mapping, FieldDescriptor parameter) {
        String text = LogValues.text(mapping.getField(parameter)).strip();
        return text.isEmpty() ? "default" : text;
    }

    private static String text(FieldMapping field, FieldParameter parameter) {
        ByteString json = field.getOtherParametersMap().get(parameter.key());
        return json == null ? "default" : json.toStringUtf8().replace("\"", "");
    }

    private static String name(FieldType type) {
        return LowerCase.of(type.name());
    }
}
