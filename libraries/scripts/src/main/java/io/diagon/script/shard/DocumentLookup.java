package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.runtime.StoredValues;
import io.diagon.script.runtime.VectorValues;
import io.diagon.script.sandbox.Sandbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.opensearch.index.fielddata.ScriptDocValues;

/**
 * The variable {@code doc}. It reads a column when a script first asks for it in a block, so the name of a field may be
 * computed.
 */
final class DocumentLookup extends AbstractMap<String, ScriptDocValues<?>> {
    private static final class Field {
        private final ScriptDocValues<?> values;
        private int document = -1;

        Field(ScriptDocValues<?> values) {
            this.values = values;
        }
    }

    private final Map<Object, Field> fields = new HashMap<>();
    private final Map<String, String> types = new HashMap<>();
    private final StoredFields stored = new StoredFields();
    private @Nullable DocumentBlock block;
    private int document;
    private @Nullable Map<String, @Nullable Object> source;

    /**
     * @param next null after a block, because the engine then frees its columns, while a script may have kept this map
     */
    void setBlock(@Nullable DocumentBlock next) {
        block = next;
        fields.clear();
    }

    void setDocument(int next) {
        document = next;
        source = null;
        stored.read.clear();
    }

    private DocumentBlock block() {
        return Objects.requireNonNull(block, "the script has no document here");
    }

    @Override
    public ScriptDocValues<?> get(Object name) {
        Field field = field(name);
        if (field == null) {
            throw unmapped(name);
        }
        if (field.document != document) {
            try {
                field.values.setNextDocId(document);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            field.document = document;
        }
        return field.values;
    }

    private @Nullable Field field(Object name) {
        Field field = fields.get(name);
        BlockColumn column = field == null && name instanceof String text ? block().column(text) : null;
        if (column != null) {
            field = new Field(values((String) name, column));
            fields.put(name, field);
        }
        return field;
    }

    private ScriptDocValues<?> values(String name, BlockColumn column) {
        boolean isVector =
                column.kind() == ValueFormat.Kind.DOUBLE && type(name).endsWith("[]");
        return isVector ? new VectorValues(column, type(name).equals("byte[]")) : ColumnValues.of(column);
    }

    private String type(String field) {
        return types.computeIfAbsent(field, block()::type);
    }

    private static IllegalArgumentException unmapped(Object name) {
        return new IllegalArgumentException("No field found for [" + name + "] in mapping");
    }

    @Override
    public boolean containsKey(Object name) {
        try {
            return field(name) != null;
        } catch (SearchException withoutDocValues) {
            return true;
        }
    }

    /** Fields can only be looked up by name. */
    @Override
    public Set<Entry<String, ScriptDocValues<?>>> entrySet() {
        return Set.of();
    }

    /**
     * Returns the variable {@code params}, which also has {@code _source} and {@code _fields}. It is read-only, so that
     * a script keeps nothing from one document to the next.
     */
    Map<String, @Nullable Object> params(Map<String, @Nullable Object> given) {
        Map<String, @Nullable Object> params = new HashMap<>();
        // The names in a script are interned too, so lookups compare no characters.
        PlainValues.readOnly(given).forEach((name, value) -> params.put(name.intern(), value));
        return new AbstractMap<String, @Nullable Object>() {
            @Override
            public @Nullable Object get(Object name) {
                Object value = params.get(name);
                if (value != null) {
                    return value;
                }
                return "_source".equals(name) ? source() : "_fields".equals(name) ? stored : null;
            }

            @Override
            public boolean containsKey(Object name) {
                return "_source".equals(name) || "_fields".equals(name) || params.containsKey(name);
            }

            @Override
            public Set<Entry<String, @Nullable Object>> entrySet() {
                return Collections.unmodifiableMap(params).entrySet();
            }
        };
    }

    /** {@code params._fields}. Like the doc values, they can only be looked up by name. */
    private final class StoredFields extends AbstractMap<String, StoredValues> {
        /** Of the current document. */
        private final Map<String, StoredValues> read = new HashMap<>();

        @Override
        public StoredValues get(Object name) {
            StoredValues values = find(name);
            if (values == null) {
                throw unmapped(name);
            }
            return values;
        }

        @Override
        public boolean containsKey(Object name) {
            return find(name) != null;
        }

        private @Nullable StoredValues find(Object name) {
            return name instanceof String field ? read.computeIfAbsent(field, this::fetch) : null;
        }

        private @Nullable StoredValues fetch(String field) {
            Sandbox.checkDeadline();
            byte[] fetched = block().stored(field, document);
            if (fetched == null) {
                return null;
            }
            Sandbox.expect((long) fetched.length * JsonMaps.HEAP_BYTES);
            try {
                return new StoredValues(FetchedDocument.parseFrom(fetched), field, type(field));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Set<Entry<String, StoredValues>> entrySet() {
            return Set.of();
        }
    }

    private Map<String, @Nullable Object> source() {
        if (source == null) {
            ByteString json = block().source(document);
            Sandbox.expect((long) json.size() * JsonMaps.HEAP_BYTES);
            source = json.isEmpty() ? Map.of() : JsonMaps.readObject(json, Sandbox.account());
        }
        return source;
    }
}
