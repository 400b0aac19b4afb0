package io.diagon.index;

import com.google.protobuf.ByteString;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldMappingOrBuilder;
import io.diagon.protocol.mapping.FieldType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What field types have in common. */
public final class FieldTypes {
    private FieldTypes() {}

    /** Whether fields of the type have child fields instead of values. */
    public static boolean isObject(FieldType type) {
        return type == FieldType.OBJECT || type == FieldType.NESTED;
    }

    /** The name in a mapping. */
    public static String name(FieldType type) {
        return FieldDeclarations.get(type).name();
    }

    /** The type that responses show: the fields of a join field for the ids of parents have the type {@code parent}. */
    public static String typeName(FieldMapping field) {
        boolean isParentId =
                field.getType() == FieldType.JOIN && field.getName().indexOf('#') >= 0;
        return isParentId ? "parent" : name(field.getType());
    }

    /** Whether a field has doc values unless its mapping says otherwise. */
    public static boolean hasDocValuesByDefault(FieldType type) {
        return FieldDeclarations.get(type).has(FieldDeclaration.Trait.COLUMN);
    }

    /** Whether the field has doc values. Text never has them. */
    public static boolean hasDocValues(FieldMapping field) {
        return FieldDeclarations.get(field.getType()).basicType() != FieldType.TEXT
                && (field.hasDocValues() ? field.getDocValues() : hasDocValuesByDefault(field.getType()));
    }

    /** Whether a field has norms and positions unless its mapping says otherwise. */
    public static boolean isFullText(FieldType type) {
        return type == FieldType.TEXT || type == FieldType.SEMANTIC || type == FieldType.SEARCH_AS_YOU_TYPE;
    }

    /** Returns the {@code index_options} of the field, or an empty text for the default. */
    public static String ownIndexOptions(FieldMapping field) {
        return field.getIndexOptions().equals(isFullText(field.getType()) ? "positions" : "docs")
                ? ""
                : field.getIndexOptions();
    }

    /** Whether sorts and aggregations may read the tokens of a text. */
    public static boolean hasFielddata(FieldMapping field) {
        return field.getOtherParametersOrDefault("fielddata", ByteString.EMPTY)
                .toStringUtf8()
                .equals("true");
    }

    /** Whether the field is a {@code geo_shape} with one of the deprecated parameters of prefix trees. */
    public static boolean hasPrefixTree(FieldMappingOrBuilder field) {
        return field.containsOtherParameters("strategy");
    }

    /** Whether one of the fields, or of the fields in them, has the type. */
    public static boolean occursIn(FieldType type, List<FieldMapping> fields) {
        RequestScope.current().spend(fields.size());
        for (int i = 0; i < fields.size(); i++) { // without an iterator, because every write asks
            FieldMapping field = fields.get(i);
            if (field.getType() == type
                    || (field.getPropertiesCount() > 0 && occursIn(type, field.getPropertiesList()))) {
                return true;
            }
        }
        return false;
    }

    /** The field with this path. Does not find those for the ids of parents, whose names have a {@code #}. */
    public static @Nullable FieldMapping find(List<FieldMapping> fields, String path) {
        return find(fields, path, 0);
    }

    /** A copy of the rest of the path at each level would multiply a long one. */
    private static @Nullable FieldMapping find(List<FieldMapping> fields, String path, int start) {
        RequestScope scope = RequestScope.current();
        scope.spend(fields.size());
        for (FieldMapping field : fields) {
            if (!path.startsWith(field.getName(), start)) {
                continue;
            }
            int end = start + field.getName().length();
            if (end == path.length()) {
                scope.spend(isObject(field.getType()) ? 0 : field.getSerializedSize());
                return field;
            }
            if (path.charAt(end) == '.') {
                FieldMapping inner = find(field.getPropertiesList(), path, end + 1);
                inner = inner == null ? find(field.getFieldsList(), path, end + 1) : inner;
                if (inner != null) {
                    return inner;
                }
            }
        }
        return null;
    }
}
