package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.common.base.CharMatcher;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.CompletionContext;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates a complete mapping: the number and depth of fields, their names, and the targets of aliases and
 * {@code copy_to}. Data nodes would request the same mapping update again and again if the master stored a mapping that
 * breaks one of these rules.
 */
public final class MappingRules {
    /** Each object level is a nested protobuf message, and protobuf parses at most 100 nested messages. */
    static final int MAX_DEPTH = 50;

    /** The same with multi-fields. The records of Raft and the answers to nodes wrap a mapping in further messages. */
    private static final int MAX_LEVELS = MAX_DEPTH + 10;

    /**
     * Of the full names of all fields. Each shard keeps them, and the name of an object counts for each field in it.
     */
    private static final int MAX_NAME_CHARACTERS = 2_000_000;

    private static final Set<String> METADATA = Set.of(
            "_id",
            "_index",
            "_routing",
            "_source",
            "_seq_no",
            "_primary_term",
            "_version",
            "_field_names",
            "_ignored",
            "_nested_path",
            "_doc_count");

    private final int maxFields;
    private final int maxDepth;
    private final int maxNameLength;
    private long nameCharacters;
    /** All fields by full name, including multi-fields. */
    private final Map<String, FieldMapping> fields = new HashMap<>();

    private final Set<String> multiFields = new HashSet<>();

    private MappingRules(Map<String, String> settings) {
        this.maxFields = IndexSettings.TOTAL_FIELDS_LIMIT.in(settings);
        this.maxDepth = Math.min(IndexSettings.DEPTH_LIMIT.in(settings), MAX_DEPTH);
        this.maxNameLength = IndexSettings.FIELD_NAME_LIMIT.in(settings);
    }

    /** Leaves out the limits of the index's settings, which may have been lowered after the mapping had grown. */
    public static void checkRestored(IndexMapping mapping) {
        String unlimited = Integer.toString(Integer.MAX_VALUE);
        checkStored(
                mapping,
                Map.of(
                        IndexSettings.TOTAL_FIELDS_LIMIT.name(), unlimited,
                        IndexSettings.NESTED_FIELDS_LIMIT.name(), unlimited,
                        IndexSettings.DEPTH_LIMIT.name(), Integer.toString(MAX_DEPTH)));
    }

    /** @param settings the flat index settings */
    static void check(IndexMapping mapping, Map<String, String> settings) {
        checkStored(mapping, settings);
        Set<String> paths = new HashSet<>();
        checkPathsOfEngine(mapping.getPropertiesList(), "", paths);
        for (String path : paths) {
            if (path.endsWith(".")
                    && paths.contains(path.substring(0, Math.max(0, path.lastIndexOf('.', path.length() - 2))))) {
                throw definedTwice(path);
            }
        }
    }

    /** Bounds the levels and the full names, also of deeper multi-fields. Precedes all code that builds such names. */
    static void checkExtent(IndexMapping mapping) {
        long characters = fullNames(mapping.getPropertiesList(), 0, 1)
                + mapping.getDerivedMap().keySet().stream()
                        .mapToLong(name -> checkedLength(name, 1))
                        .sum()
                + mapping.getDynamicTemplatesList().stream()
                        .mapToLong(template -> fullNames(List.of(template.getMapping()), 0, 1))
                        .sum();
        if (characters > MAX_NAME_CHARACTERS) {
            throw namesTooLong();
        }
    }

    private static long fullNames(List<FieldMapping> siblings, long prefix, int level) {
        long characters = 0;
        for (FieldMapping field : siblings) {
            long length = prefix + checkedLength(field.getName(), level);
            characters += length * (1 + field.getRelationsCount())
                    + references(field)
                            .mapToLong(path -> checkedLength(path, 1))
                            .sum()
                    + fullNames(field.getPropertiesList(), length + 1, level + 1)
                    + fullNames(field.getFieldsList(), length + 1, level + 1);
        }
        return characters;
    }

    private static Stream<String> references(FieldMapping field) {
        return Stream.concat(
                field.getCopyToList().stream(), field.getContextsList().stream().map(CompletionContext::getPath));
    }

    /** Each dot counts as a level, because the rules of users are matched against the path before it. */
    private static int checkedLength(String name, int level) {
        if (level + CharMatcher.is('.').countIn(name) > MAX_LEVELS) {
            throw invalid("Limit of mapping depth with multi-fields and dots [" + MAX_LEVELS + "] has been exceeded");
        }
        return name.length();
    }

    private static SearchException namesTooLong() {
        return invalid("Limit of total length of field names [" + MAX_NAME_CHARACTERS + "] has been exceeded");
    }

    private static void checkStored(IndexMapping mapping, Map<String, String> settings) {
        checkExtent(mapping);
        MappingRules rules = new MappingRules(settings);
        for (FieldMapping field : mapping.getPropertiesList()) {
            if (METADATA.contains(field.getName())) {
                throw definedTwice(field.getName());
            }
        }
        if (mapping.getDynamicTemplatesList().stream()
                .anyMatch(template -> template.getMapping().hasSemantic())) {
            throw parsingError("a dynamic template can not create [semantic] fields");
        }
        rules.addAll(mapping.getPropertiesList(), "", 1, mapping.getDisableObjects());
        rules.fields.forEach(rules::checkReferences);
        for (String name : mapping.getDerivedMap().keySet()) {
            if (rules.fields.containsKey(name) || METADATA.contains(name)) {
                throw invalid("mapper [" + name + "] cannot be both an indexed and a [derived] field");
            }
        }
        rules.checkCount(rules.fields.size() + mapping.getDerivedCount());
        long nested = rules.fields.values().stream()
                .filter(field -> field.getType() == FieldType.NESTED)
                .count();
        if (nested > IndexSettings.NESTED_FIELDS_LIMIT.in(settings)) {
            throw invalid("Limit of nested fields [" + IndexSettings.NESTED_FIELDS_LIMIT.in(settings)
                    + "] has been exceeded");
        }
    }

    private void addAll(List<FieldMapping> siblings, String prefix, int depth, boolean isFlat) {
        for (FieldMapping field : siblings) {
            String path = prefix + field.getName();
            if (isFlat && FieldTypes.isObject(field.getType())) {
                throw parsingError("Cannot add object [" + path + "] when disable_objects is enabled");
            }
            add(path, field, isFlat);
            if (FieldTypes.isObject(field.getType()) && depth >= maxDepth) {
                throw invalid("Limit of mapping depth [" + maxDepth + "] has been exceeded due to object field [" + path
                        + "]");
            }
            addAll(field.getPropertiesList(), path + ".", depth + 1, field.getDisableObjects());
            for (FieldMapping multiField : field.getFieldsList()) {
                add(path + "." + multiField.getName(), multiField, false);
                multiFields.add(path + "." + multiField.getName());
            }
        }
    }

    private void add(String path, FieldMapping field, boolean mayHaveDots) {
        if (field.getName().isEmpty()
                || field.getName().endsWith(".")
                || path.startsWith("..") // requests give such names to the results of scripts
                || (!mayHaveDots && field.getName().indexOf('.') >= 0)) {
            throw parsingError("Invalid field name [" + field.getName() + "]");
        }
        if (field.getName().length() > maxNameLength) {
            throw invalid("Field name [" + field.getName() + "] is longer than the limit of [" + maxNameLength
                    + "] characters");
        }
        put(path, field);
        if (field.getType() == FieldType.JOIN) {
            JoinRelations.check(path, field);
            put("_parent_join", field); // an index can have only one join field
            field.getRelationsList().forEach(relation -> put(path + '#' + relation.getParent(), field));
        }
        checkCount(fields.size());
    }

    private void checkCount(int count) {
        if (count > maxFields) {
            throw invalid("Limit of total fields [" + maxFields + "] has been exceeded");
        }
    }

    private void put(String path, FieldMapping field) {
        nameCharacters += path.length();
        if (nameCharacters > MAX_NAME_CHARACTERS) {
            throw namesTooLong();
        }
        if (fields.put(path, field) != null) {
            throw definedTwice(path);
        }
    }

    private void checkReferences(String path, FieldMapping field) {
        if (field.getType() == FieldType.ALIAS) {
            checkAlias(path, field.getAliasPath());
        }
        if (field.getCopyToCount() > 0 && multiFields.contains(path)) {
            throw invalid("[copy_to] may not be used to copy from a multi-field: [" + path + "]");
        }
        field.getCopyToList().forEach(this::checkCopyTo);
    }

    /**
     * The engine has more fields than {@link #fields}: deeper multi-fields, {@code NAME._index_prefix}, and some of the
     * form {@code NAME.SUFFIX.}. Version 1.0 has accepted their paths twice, so a restore skips this check.
     */
    private static void checkPathsOfEngine(List<FieldMapping> siblings, String prefix, Set<String> paths) {
        for (FieldMapping field : siblings) {
            String path = prefix + field.getName();
            List<String> suffixes = new ArrayList<>(List.of(""));
            for (var relation : field.getRelationsList()) {
                if (relation.getParent().endsWith(".")) { // like the engine's names, also those of older mappings
                    throw parsingError("Invalid relation name [" + relation.getParent() + "]");
                }
                suffixes.add('#' + relation.getParent());
            }
            if (field.getType() == FieldType.SEARCH_AS_YOU_TYPE) {
                suffixes.add("._index_prefix");
            }
            for (String suffix : suffixes) {
                if (!paths.add(path + suffix)) {
                    throw definedTwice(path + suffix);
                }
            }
            checkPathsOfEngine(field.getPropertiesList(), path + ".", paths);
            checkPathsOfEngine(field.getFieldsList(), path + ".", paths);
        }
    }

    private void checkAlias(String alias, String path) {
        FieldMapping target = fields.get(path);
        String reason = null;
        if (path.equals(alias)) {
            reason = "an alias cannot refer to itself";
        } else if (target == null || FieldTypes.isObject(target.getType())) {
            reason = "an alias must refer to an existing field in the mappings";
        } else if (target.getType() == FieldType.ALIAS) {
            reason = "an alias cannot refer to another alias";
        }
        if (reason != null) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "Invalid [path] value [" + path + "] for field alias [" + alias + "]: " + reason + ".");
        }
    }

    private void checkCopyTo(String target) {
        FieldMapping field = fields.get(target);
        if (field != null && field.hasSemantic()) {
            throw invalid("Cannot copy to the semantic field [" + target + "], because only its own text is embedded");
        }
        if (field != null && FieldTypes.isObject(field.getType())) {
            throw invalid("Cannot copy to field [" + target + "] since it is mapped as an object");
        }
        for (int dot = target.indexOf('.'); dot >= 0; dot = target.indexOf('.', dot + 1)) {
            FieldMapping above = fields.get(target.substring(0, dot));
            if (above != null && !FieldTypes.isObject(above.getType())) {
                throw invalid("[copy_to] may not be used to copy to a multi-field: [" + target + "]");
            }
        }
    }

    private static SearchException definedTwice(String path) {
        return parsingError("Field [" + path + "] is defined more than once");
    }

    static SearchException parsingError(String reason) {
        return new SearchException(ErrorCode.MAPPER_PARSING, "Failed to parse mapping [_doc]: " + reason);
    }
}
