package io.diagon.engine.memory;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.engine.memory.MemoryDocument.Content;
import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.engine.memory.MemorySchema.ObjectMapping;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.json.JsonMapper;

/** Parses one document by the mapping, and gathers the fields that the mapping lacks. */
final class DocumentParser {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final Set<String> METADATA =
            Set.of("_id", "_index", "_routing", "_source", "_seq_no", "_primary_term", "_version", "_ignored");
    /** A mapping nests as protobuf messages do, of which a parser accepts a hundred within each other. */
    private static final int MAX_DEPTH = 50;

    private final MemorySchema schema;
    private final WriteBatch batch;
    /**
     * Whether the primary has accepted the document. The mapping may have changed since then: members that it does not
     * fit any more are left out.
     */
    private final boolean accepted;

    private final int maxDepth;
    private final Map<String, Content> contents = new HashMap<>();
    private final MissingFields missing = new MissingFields();

    DocumentParser(MemorySchema schema, WriteBatch batch) {
        this.schema = schema;
        this.batch = batch;
        this.accepted = batch.getOrigin() == WriteOrigin.HISTORY;
        this.maxDepth = accepted ? MAX_DEPTH : Math.min(MAX_DEPTH, batch.getMaxDepth() == 0 ? 20 : batch.getMaxDepth());
    }

    /** Returns the contents of the fields, which are complete only if no field is {@link #missing()}. */
    Map<String, Content> parse(ByteString source) {
        try {
            Map<?, ?> document = JSON.readValue(source.newInput(), Map.class);
            if (document == null) {
                throw new SearchException(ErrorCode.MAPPER_PARSING, "failed to parse: a document has to be an object");
            }
            object("", document, 1);
        } catch (JacksonException e) {
            throw new SearchException(ErrorCode.MAPPER_PARSING, "failed to parse: " + e.getOriginalMessage(), e);
        }
        return contents;
    }

    /** The fields that the mapping lacks; null: none. */
    @Nullable
    IndexMapping missing() {
        return missing.root.isEmpty() ? null : missing.mapping();
    }

    private void object(String prefix, Map<?, ?> members, int depth) {
        if (depth > maxDepth) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "The depth of the field has exceeded the allowed limit of [" + maxDepth
                            + "]. This limit can be set by changing the [index.mapping.depth.limit] index level"
                            + " setting.");
        }
        members.forEach((key, value) -> {
            try {
                String name = (String) key;
                if (name.isBlank() || name.startsWith(".") || name.endsWith(".") || name.contains("..")) {
                    throw new SearchException(
                            ErrorCode.MAPPER_PARSING, "field name is blank, or a part of it is [" + name + "]");
                }
                if (prefix.isEmpty() && METADATA.contains(name)) {
                    throw new SearchException(
                            ErrorCode.MAPPER_PARSING,
                            "Field [" + name + "] is a metadata field and cannot be added inside a document. Use the"
                                    + " index API request parameters.");
                }
                member(prefix + name, value, depth);
            } catch (SearchException e) {
                if (!accepted) {
                    throw e;
                }
            }
        });
    }

    private void member(String path, @Nullable Object value, int depth) {
        Field field = schema.find(path);
        ObjectMapping object = schema.object(path);
        if (field != null) {
            if (!field.name().equals(path)) {
                throw new SearchException(ErrorCode.MAPPER_PARSING, "Cannot write to a field alias [" + path + "].");
            }
            field(field, value);
        } else if (object != null && (!object.enabled() || value == null)) {
            return;
        } else if (value instanceof List<?> list) {
            list.forEach(element -> member(path, element, depth));
        } else if (object != null && !(value instanceof Map<?, ?>)) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "object mapping for [" + path + "] tried to parse field [" + path
                            + "] as object, but found a concrete value");
        } else if (object != null || addsMissing(path, value)) {
            if (value instanceof Map<?, ?> members) {
                object(path + ".", members, depth + 1);
            }
        }
    }

    /** Returns whether the mapping accepts new fields at the path. */
    private boolean addsMissing(String path, @Nullable Object value) {
        ObjectMapping parent = schema.enclosing(path);
        if (!parent.enabled() || parent.dynamic() == Dynamic.DYNAMIC_FALSE || batch.getLeaveUnmapped()) {
            return false;
        }
        if (parent.dynamic() == Dynamic.DYNAMIC_STRICT) {
            String name =
                    path.substring(parent.name().isEmpty() ? 0 : parent.name().length() + 1);
            throw new SearchException(
                    ErrorCode.STRICT_DYNAMIC_MAPPING,
                    "mapping set to strict, dynamic introduction of [" + name.split("\\.", 2)[0] + "] within ["
                            + (parent.name().isEmpty() ? "_doc" : parent.name()) + "] is not allowed");
        }
        if (value != null) {
            missing.add(path, value);
        }
        return true;
    }

    private void field(Field field, @Nullable Object value) {
        if (value instanceof List<?> list) {
            list.forEach(element -> field(field, element));
            return;
        }
        index(field, value);
        for (FieldMapping other : field.mapping().getFieldsList()) {
            Field multiField = schema.find(field.name() + "." + other.getName());
            if (multiField != null) {
                index(multiField, value);
            }
        }
    }

    private void index(Field field, @Nullable Object given) {
        FieldMapping mapping = field.mapping();
        Object value = given == null && mapping.hasNullValue() ? FieldValues.plain(mapping.getNullValue()) : given;
        if (value == null) {
            return;
        }
        try {
            if (value instanceof Map<?, ?>) {
                throw new SearchException(ErrorCode.MAPPER_PARSING, "an object is no value");
            }
            indexValue(field, value);
        } catch (SearchException e) {
            if (!mapping.getIgnoreMalformed()) {
                throw new SearchException(
                        ErrorCode.MAPPER_PARSING,
                        "failed to parse field [" + field.name() + "] of type [" + field.typeName() + "]",
                        e);
            }
        }
    }

    private void indexValue(Field field, Object value) {
        String text = value.toString();
        int limit = field.mapping().getIgnoreAbove();
        if (limit > 0 && field.type() == FieldType.KEYWORD && text.codePointCount(0, text.length()) > limit) {
            return;
        }
        Comparable<?> docValue = FieldValues.docValue(field, value);
        Content content = contents.computeIfAbsent(field.name(), name -> new Content());
        if (field.isText()) {
            addTokens(field.mapping(), content, text);
            return;
        }
        if (docValue instanceof BytesRef) {
            if (content.values.contains(docValue)) {
                return;
            }
            if (field.type() == FieldType.KEYWORD) {
                content.terms.put(text, List.of());
                content.length++;
            }
        }
        content.values.add(docValue);
        content.values.sort(FieldValues::compare);
    }

    private static void addTokens(FieldMapping mapping, Content content, String text) {
        if (content.position >= 0) {
            content.position += mapping.hasPositionIncrementGap() ? mapping.getPositionIncrementGap() : 100;
        }
        int before = content.position;
        for (Token token : tokens(mapping.getAnalyzer(), text)) {
            int position = before + 1 + token.position;
            content.length += position > content.position ? 1 : 0;
            content.position = position;
            content.terms.computeIfAbsent(token.text, term -> new ArrayList<>()).add(position);
        }
    }

    /** @param position within the text, from 0 */
    record Token(String text, int position) {}

    static List<Token> tokens(String analyzer, String text) {
        List<Token> tokens = new ArrayList<>();
        try (TokenStream stream = MemorySchema.analyzer(analyzer).tokenStream("", text)) {
            CharTermAttribute term = stream.addAttribute(CharTermAttribute.class);
            PositionIncrementAttribute increment = stream.addAttribute(PositionIncrementAttribute.class);
            stream.reset();
            int position = -1;
            while (stream.incrementToken()) {
                position += increment.getPositionIncrement();
                tokens.add(new Token(term.toString(), position));
            }
            stream.end();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tokens;
    }

    /** Infers the mapping of new fields from their first values. */
    private final class MissingFields {
        private static final int KEYWORD_IGNORE_ABOVE = 256;

        /** Mappings of fields, and maps for objects, by name. */
        private final Map<String, Object> root = new LinkedHashMap<>();

        private int count;

        void add(String path, Object value) {
            Map<String, Object> parent = root;
            String[] names = path.split("\\.", -1);
            for (int i = 0; i < names.length - 1; i++) {
                parent = object(parent, names[i], path);
            }
            String name = names[names.length - 1];
            if (value instanceof Map<?, ?>) {
                object(parent, name, path);
            } else if (parent.computeIfAbsent(name, any -> counted(infer(value))) instanceof Map<?, ?>) {
                throw conflict(path);
            }
        }

        @SuppressWarnings("unchecked")
        private Map<String, Object> object(Map<String, Object> parent, String name, String path) {
            Object object = parent.computeIfAbsent(name, any -> counted(new LinkedHashMap<String, Object>()));
            if (object instanceof Map<?, ?>) {
                return (Map<String, Object>) object;
            }
            throw conflict(path);
        }

        private <T> T counted(T added) {
            count += added instanceof FieldMapping field ? 1 + field.getFieldsCount() : 1;
            int limit = batch.getMaxFields() == 0 ? 1000 : batch.getMaxFields();
            if (!accepted && schema.size() + count > limit) {
                throw invalid("Limit of total fields [" + limit + "] has been exceeded");
            }
            return added;
        }

        private static SearchException conflict(String path) {
            return invalid("can't merge a non object mapping [" + path + "] with an object mapping");
        }

        private FieldMapping infer(Object value) {
            FieldMapping.Builder field = FieldMapping.newBuilder();
            return switch (value) {
                case Boolean _ -> field.setType(FieldType.BOOLEAN).build();
                case Double _ -> field.setType(FieldType.FLOAT).build();
                case Number _ -> field.setType(FieldType.LONG).build();
                default -> {
                    String format = schema.dynamicDateFormat(value.toString());
                    if (format != null) {
                        yield field.setType(FieldType.DATE)
                                .setFormat(format.equals("strict_date_optional_time") ? "" : format)
                                .build();
                    }
                    yield field.setType(FieldType.TEXT)
                            .addFields(FieldMapping.newBuilder()
                                    .setName("keyword")
                                    .setType(FieldType.KEYWORD)
                                    .setIgnoreAbove(KEYWORD_IGNORE_ABOVE))
                            .build();
                }
            };
        }

        IndexMapping mapping() {
            IndexMapping.Builder mapping = IndexMapping.newBuilder();
            root.forEach((name, node) -> mapping.addProperties(property(name, node)));
            return mapping.build();
        }

        private static FieldMapping property(String name, Object node) {
            if (node instanceof FieldMapping field) {
                return field.toBuilder().setName(name).build();
            }
            FieldMapping.Builder object =
                    FieldMapping.newBuilder().setName(name).setType(FieldType.OBJECT);
            ((Map<?, ?>) node).forEach((child, value) -> object.addProperties(property((String) child, value)));
            return object.build();
        }
    }
}
