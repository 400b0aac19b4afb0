package io.diagon.engine.memory;

import io.diagon.date.DateFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.index.Wildcards;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.ShardConfig;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.core.KeywordAnalyzer;
import org.apache.lucene.analysis.core.SimpleAnalyzer;
import org.apache.lucene.analysis.core.StopAnalyzer;
import org.apache.lucene.analysis.core.WhitespaceAnalyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.jspecify.annotations.Nullable;

/** The fields and objects of a mapping by their full names. Immutable. */
final class MemorySchema {
    private static final Map<String, Analyzer> ANALYZERS = Map.of(
            "standard", new StandardAnalyzer(),
            "default", new StandardAnalyzer(),
            "simple", new SimpleAnalyzer(),
            "whitespace", new WhitespaceAnalyzer(),
            "keyword", new KeywordAnalyzer(),
            "stop", new StopAnalyzer(EnglishAnalyzer.ENGLISH_STOP_WORDS_SET));

    private static final List<String> DYNAMIC_DATE_FORMATS =
            List.of("strict_date_optional_time", "yyyy/MM/dd HH:mm:ss||yyyy/MM/dd||epoch_millis");

    private final ShardConfig config;
    private final Map<String, Field> fields = new TreeMap<>();
    private final Map<String, ObjectMapping> objects = new HashMap<>();
    private final Map<String, DateFormat> dynamicDateFormats = new LinkedHashMap<>();

    /** A field by its full name. */
    record Field(String name, FieldMapping mapping, DateFormat dateFormat) {
        Field(String name, FieldMapping mapping) {
            this(name, mapping, DateFormat.of(mapping.getFormat()));
        }

        FieldType type() {
            return mapping.getType();
        }

        String typeName() {
            return FieldTypes.name(type());
        }

        boolean isText() {
            return type() == FieldType.TEXT;
        }

        /** Whether its terms are strings: text and keyword. */
        boolean hasStrings() {
            return isText() || type() == FieldType.KEYWORD;
        }

        /** Whether its doc values are bytes. */
        boolean hasByteValues() {
            return type() == FieldType.KEYWORD || type() == FieldType.IP;
        }

        boolean hasDoubles() {
            return type() == FieldType.DOUBLE || type() == FieldType.FLOAT;
        }

        ValueFormat format() {
            ValueFormat.Builder format = ValueFormat.newBuilder();
            return switch (type()) {
                case DATE ->
                    format.setKind(ValueFormat.Kind.DATE)
                            .setPattern(mapping.getFormat().isEmpty() ? DateFormat.DEFAULT : mapping.getFormat())
                            .build();
                case BOOLEAN -> format.setKind(ValueFormat.Kind.BOOLEAN).build();
                case IP -> format.setKind(ValueFormat.Kind.IP).build();
                case DOUBLE, FLOAT -> format.setKind(ValueFormat.Kind.DOUBLE).build();
                case TEXT, KEYWORD -> format.setKind(ValueFormat.Kind.STRING).build();
                default -> format.setKind(ValueFormat.Kind.LONG).build();
            };
        }
    }

    /** An object by its full name; the root's is empty. */
    record ObjectMapping(String name, Dynamic dynamic, boolean enabled) {}

    /** Fails if the engine does not support the definition. */
    MemorySchema(ShardConfig config) {
        UnsupportedFeatures.check(config);
        this.config = config;
        Dynamic dynamic = mapping().getDynamic();
        ObjectMapping root =
                new ObjectMapping("", dynamic == Dynamic.DYNAMIC_UNSPECIFIED ? Dynamic.DYNAMIC_TRUE : dynamic, true);
        objects.put("", root);
        add(mapping().getPropertiesList(), root);
        List<String> formats = mapping().getDynamicDateFormatsList();
        for (String format : formats.isEmpty() ? DYNAMIC_DATE_FORMATS : formats) {
            dynamicDateFormats.put(format, DateFormat.of(format));
        }
    }

    private void add(List<FieldMapping> properties, ObjectMapping parent) {
        for (FieldMapping property : properties) {
            String name = parent.name.isEmpty() ? property.getName() : parent.name + "." + property.getName();
            if (property.getType() == FieldType.OBJECT) {
                Dynamic dynamic = property.getDynamic();
                ObjectMapping object = new ObjectMapping(
                        name,
                        dynamic == Dynamic.DYNAMIC_UNSPECIFIED ? parent.dynamic : dynamic,
                        parent.enabled && !(property.hasEnabled() && !property.getEnabled()));
                objects.put(name, object);
                add(property.getPropertiesList(), object);
            } else {
                add(new Field(name, property));
                property.getFieldsList().forEach(each -> add(new Field(name + "." + each.getName(), each)));
            }
        }
    }

    private void add(Field field) {
        if (field.isText()) {
            analyzer(field.mapping.getAnalyzer());
            analyzer(field.mapping.getSearchAnalyzer());
            if (field.mapping.containsOtherParameters("search_quote_analyzer")) {
                throw UnsupportedFeatures.failure("search_quote_analyzer");
            }
        }
        fields.put(field.name, field);
    }

    ShardConfig config() {
        return config;
    }

    IndexMapping mapping() {
        return config.getMapping();
    }

    int size() {
        return fields.size() + objects.size() - 1;
    }

    /** The field of this name or alias, if there is one. */
    @Nullable
    Field find(String name) {
        Field field = fields.get(name);
        return field != null && field.type() == FieldType.ALIAS
                ? fields.get(field.mapping().getAliasPath())
                : field;
    }

    /** The fields whose names or aliases match; {@code *} stands for any characters. */
    List<Field> expand(String pattern) {
        return fields.keySet().stream()
                .filter(name -> Wildcards.matches(pattern, name))
                .map(this::find)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    @Nullable
    ObjectMapping object(String name) {
        return objects.get(name);
    }

    /** The innermost mapped object that the name is in. Fails if the name is below a field. */
    ObjectMapping enclosing(String name) {
        String parent = name;
        while (true) {
            parent = parent.substring(0, Math.max(0, parent.lastIndexOf('.')));
            Field field = find(parent);
            if (field != null) {
                throw new SearchException(
                        ErrorCode.MAPPER_PARSING,
                        "Could not dynamically add mapping for field [" + name + "]. Existing mapping for [" + parent
                                + "] must be of type object but found [" + field.typeName() + "].");
            }
            ObjectMapping object = objects.get(parent);
            if (object != null) {
                return object;
            }
        }
    }

    /** The dynamic date format that the text has; null: none. */
    @Nullable
    String dynamicDateFormat(String text) {
        boolean detects = !mapping().hasDateDetection() || mapping().getDateDetection();
        if (!detects || text.length() < 5 || !text.matches("(?s)[0-9].*[-/:].*")) {
            return null; // a bare number is no date
        }
        return dynamicDateFormats.entrySet().stream()
                .filter(format -> format.getValue().parse(text, ZoneOffset.UTC, false) != null)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** @param name empty: the default */
    static Analyzer analyzer(String name) {
        Analyzer analyzer = ANALYZERS.get(name.isEmpty() ? "default" : name);
        if (analyzer == null) {
            throw UnsupportedFeatures.failure("analyzer " + name);
        }
        return analyzer;
    }
}
