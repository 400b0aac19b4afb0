package io.diagon.index;

import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.util.List;

/** What field types have in common. */
public final class FieldTypes {
    private FieldTypes() {}

    /** Whether fields of the type have child fields instead of values. */
    public static boolean isObject(FieldType type) {
        return type == FieldType.OBJECT || type == FieldType.NESTED;
    }

    public static boolean hasDocValuesByDefault(FieldType type) {
        return switch (type) {
            case BINARY, COMPLETION, FLAT_OBJECT, PERCOLATOR, RANK_FEATURE, RANK_FEATURES, KNN_VECTOR -> false;
            default -> true;
        };
    }

    /** Whether one of the fields, or of the fields in them, has the type. */
    public static boolean occursIn(FieldType type, List<FieldMapping> fields) {
        for (int i = 0; i < fields.size(); i++) { // without an iterator, because every write asks
            FieldMapping field = fields.get(i);
            if (field.getType() == type || occursIn(type, field.getPropertiesList())) {
                return true;
            }
        }
        return false;
    }
}
