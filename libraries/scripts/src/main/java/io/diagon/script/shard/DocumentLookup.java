package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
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
    }

    private DocumentBlock block() {
        return Objects.requireNonNull(block, "the script has no document here");
    }

    @Override
    public ScriptDocValues<?> get(Object name) {
        Field field = field(name);
        if (field == null) {
            throw new IllegalArgumentException("No field found for [" + name + "] in mapping");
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
            field = new Field(ColumnValues.of(column));
            fields.put(name, field);
        }
        return field;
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
     * Returns the variable {@code params}, which also has {@code _source}. It is read-only, so that a script keeps
     * nothing from one document to the next.
     */
    Map<String, @Nullable Object> params(Map<String, @Nullable Object> given) {
        Map<String, @Nullable Object> params = new HashMap<>();
        // The names in a script are interned too, so lookups compare no characters.
        PlainValues.readOnly(given).forEach((name, value) -> params.put(name.intern(), value));
        return new AbstractMap<String, @Nullable Object>() {
            @Override
            public @Nullable Object get(Object name) {
                Object value = params.get(name);
                return value == null && "_source".equals(name) ? source() : value;
            }

            @Override
            public boolean containsKey(Object name) {
                return "_source".equals(name) || params.containsKey(name);
            }

            @Override
            public Set<Entry<String, @Nullable Object>> entrySet() {
                return Collections.unmodifiableMap(params).entrySet();
            }
        };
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
