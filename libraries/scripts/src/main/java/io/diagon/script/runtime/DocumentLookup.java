package io.diagon.script.runtime;

import com.google.protobuf.ByteString;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedDocument;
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
public final class DocumentLookup extends AbstractMap<String, ScriptDocValues<?>> {
    private final Map<Object, FieldValues> fields = new HashMap<>();
    private final NameCache<FieldValues> recent = new NameCache<>();
    private final Map<String, String> types = new HashMap<>();
    private final StoredFields stored = new StoredFields();
    private @Nullable DocumentBlock block;
    private int document;
    private @Nullable Map<String, @Nullable Object> source;
    /** Whether the current document has a source or stored fields here. */
    private boolean hasFetched;

    /** @param next null after a block, because a script may have kept this map */
    public void setBlock(@Nullable DocumentBlock next) {
        block = next;
        fields.clear();
        recent.clear();
        forgetFetched(); // a request may have many scripts, and nothing counts what they keep here
    }

    /** Moves to a position in the block. */
    public void setDocument(int next) {
        document = next;
        if (hasFetched) {
            forgetFetched();
        }
    }

    private void forgetFetched() {
        hasFetched = false;
        source = null;
        stored.read.clear();
    }

    int document() {
        return document;
    }

    /** Replaces {@code map.get(name)} if the caller only takes the first value of the result, or its size. */
    public static @Nullable Object forValue(Map<?, ?> map, Object name) {
        return map instanceof DocumentLookup doc && doc.recent.get(name) instanceof FieldValues.WithValue field
                ? field
                : firstForValue(map, name);
    }

    private static @Nullable Object firstForValue(Map<?, ?> map, Object name) {
        return map instanceof DocumentLookup doc && doc.field(name) instanceof FieldValues.WithValue field
                ? field
                : map.get(name);
    }

    /** Replaces {@code map.get(name)} if the caller only takes the latitude or the longitude of the result. */
    public static @Nullable Object forCoordinate(Map<?, ?> map, Object name) {
        return forValue(map, name) instanceof FieldValues.Points points ? points : map.get(name);
    }

    private DocumentBlock block() {
        return Objects.requireNonNull(block, "the script has no document here");
    }

    @Override
    public ScriptDocValues<?> get(Object name) {
        FieldValues field = field(name);
        if (field == null) {
            throw unmapped(name);
        }
        return field.list();
    }

    private @Nullable FieldValues field(Object name) {
        FieldValues field = recent.get(name);
        return field != null ? field : read(name);
    }

    private @Nullable FieldValues read(Object name) {
        FieldValues field = fields.get(name);
        BlockColumn column = field == null && name instanceof String text ? block().column(text) : null;
        if (column != null) {
            String text = (String) name;
            boolean isVector =
                    column.kind() == ValueFormat.Kind.DOUBLE && type(text).endsWith("[]");
            field = isVector
                    ? new FieldValues(
                            this, column, new VectorValues(column, type(text).equals("byte[]")))
                    : FieldValues.of(this, column);
            fields.put(name, field);
        }
        if (field != null) {
            recent.put(name, field);
        }
        return field;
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
    public Map<String, @Nullable Object> params(Map<String, @Nullable Object> given) {
        Map<String, @Nullable Object> params = new HashMap<>();
        PlainValues.readOnly(given).forEach(params::put);
        NameCache<Object> byConstant = new NameCache<>();
        params.forEach((name, value) -> byConstant.put(name.intern(), value));
        return new AbstractMap<String, @Nullable Object>() {
            @Override
            public @Nullable Object get(Object name) {
                Object value = byConstant.get(name);
                return value != null ? value : find(name);
            }

            private @Nullable Object find(Object name) {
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
            hasFetched = true;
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
            hasFetched = true;
            ByteString json = block().source(document);
            Sandbox.expect((long) json.size() * JsonMaps.HEAP_BYTES);
            source = json.isEmpty() ? Map.of() : JsonMaps.readObject(json, Sandbox.account());
        }
        return source;
    }
}
