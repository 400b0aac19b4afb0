package io.diagon.dsl.aggregation.type;

import io.diagon.cluster.FeatureLevels;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.FieldCatalog.UnmappedType;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import io.diagon.text.LowerCase;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The values that an aggregation reads. They decide whether it takes a script, and which formats it accepts. */
public enum Input {
    NUMBERS(UnmappedType.NUMBER, "3", "0.0", "_value * 2"),
    DATES(UnmappedType.DATE, "'2024-01-03'", "yyyy-MM-dd", "_value + 1"),
    /** Values of any type. */
    KEYS(UnmappedType.NONE, "'none'", "", "_value + 1"),
    /** Like {@link #KEYS}, but only of a mapped field, which has the frequencies. A script may change its texts. */
    INDEXED_KEYS(UnmappedType.NONE, "'none'", "", "_value"),
    POINTS(UnmappedType.NUMBER, "'1,2'", "", ""),
    ADDRESSES(UnmappedType.NUMBER, "'10.0.0.9'", "", ""),
    /** Only whether a document has a value. */
    PRESENCE(UnmappedType.NUMBER, "'none'", "", "");

    /** The reason why a hint about the algorithm has no effect. */
    public static final String OWN_ALGORITHM = "The engine chooses its own algorithm.";

    /** No mapped field has such a name. */
    private static final String SCRIPT_FIELD = "..script";

    private final UnmappedType unmapped;
    private final String missing;
    private final String format;
    private final String script;

    /** The texts are examples of the members with these names. Without the last one, scripts are refused. */
    Input(UnmappedType unmapped, String missing, String format, String script) {
        this.unmapped = unmapped;
        this.missing = missing;
        this.format = format;
        this.script = script;
    }

    /** {@code field} and the options of its values. */
    public Members<ValueSource.Builder> members() {
        MemberType<ValueFormat.Kind> valueType = MemberType.of("type of an unmapped field", Input::valueType);
        return new Members<ValueSource.Builder>()
                .optional("field", MemberType.text("field"), ValueSource.Builder::setField)
                .deferred(
                        "script",
                        script.isEmpty()
                                ? MemberType.json("not supported")
                                : MemberType.json("script", "'" + script + "'"))
                .optional("missing", MemberType.of("value", Json::asValue, missing), ValueSource.Builder::setMissing)
                .optional(
                        "format",
                        format.isEmpty() ? MemberType.text("format") : MemberType.text("format", format),
                        ValueSource.Builder::setFormat)
                .optional("value_type", valueType, ValueSource.Builder::setValueType)
                .optional("valueType", valueType, ValueSource.Builder::setValueType)
                .then(this::resolve);
    }

    /** Like {@link #members()}, for a builder that contains the source. */
    public <B> Members<B> members(Function<B, ValueSource.Builder> source) {
        return members().within(source);
    }

    /** Adds a script or a derived field to the aggregation, as a field that the shards compute. */
    private void resolve(ValueSource.Builder source, Json body, Place place) {
        FieldCatalog fields = place.context().fields();
        boolean hasScript = body.members().containsKey("script");
        if (!source.getField().isEmpty()) {
            body.find("format").ifPresent(pattern -> fields.checkFormat(source.getField(), pattern, unmapped));
        } else if (!hasScript) {
            throw body.invalid("Required one of fields [field, script], but none were specified. ");
        }
        if (this != PRESENCE && fields.isDerived(source.getField())) {
            if (hasScript || this == INDEXED_KEYS) {
                throw body.invalid("the derived field [" + source.getField()
                        + "] does not support a [script] or significance aggregations");
            }
            place.aggregation().addScriptFieldsBuilder().setName(source.getField());
        } else if (hasScript) {
            addScript(source, body, place);
        }
    }

    private void addScript(ValueSource.Builder source, Json body, Place place) {
        if (script.isEmpty()) {
            throw body.invalid("this aggregation does not support [script]");
        }
        FieldCatalog fields = place.context().fields();
        Script.Builder computed = place.context().script(body.required("script"), Script.Context.AGGS).toBuilder()
                .setField(source.getField())
                .setValueType(resultType(source.getValueType(), fields.type(source.getField())));
        if (this == INDEXED_KEYS) {
            if (source.getField().isEmpty()
                    || computed.getValueType() != ValueFormat.Kind.STRING
                    || fields.type(source.getField()) == FieldType.IP) {
                throw body.invalid("the [script] of this aggregation needs a [field] with texts");
            }
            FeatureLevels.requireReached(
                    place.context().state().featureLevel(), FeatureLevels.VERSION_1_1, "significant_terms.script");
        }
        source.setField(SCRIPT_FIELD + place.aggregation().getScriptFieldsCount());
        place.aggregation().addScriptFieldsBuilder().setName(source.getField()).setScript(computed);
        UnmappedType formatted =
                computed.getValueType() == ValueFormat.Kind.DATE ? UnmappedType.DATE : UnmappedType.NUMBER;
        body.find("format").ifPresent(pattern -> fields.checkFormat(source.getField(), pattern, formatted));
    }

    private ValueFormat.Kind resultType(ValueFormat.Kind kind, @Nullable FieldType field) {
        if (this == DATES || kind == ValueFormat.Kind.DATE) {
            return ValueFormat.Kind.DATE;
        }
        if (this == NUMBERS) {
            return ValueFormat.Kind.DOUBLE;
        }
        return switch (kind) {
            case STRING, LONG, DOUBLE, BOOLEAN -> kind;
            default ->
                field == null || field == FieldType.KEYWORD || field == FieldType.TEXT || field == FieldType.IP
                        ? ValueFormat.Kind.STRING
                        : ValueFormat.Kind.DOUBLE;
        };
    }

    /** Returns the type that an unmapped field has. */
    private static ValueFormat.Kind valueType(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "string" -> ValueFormat.Kind.STRING;
            case "byte", "short", "integer", "long" -> ValueFormat.Kind.LONG;
            case "unsigned_long" -> ValueFormat.Kind.UNSIGNED_LONG;
            case "float", "double", "number", "numeric" -> ValueFormat.Kind.DOUBLE;
            case "boolean" -> ValueFormat.Kind.BOOLEAN;
            case "date" -> ValueFormat.Kind.DATE;
            case "ip" -> ValueFormat.Kind.IP;
            default -> ValueFormat.Kind.KIND_UNSPECIFIED;
        };
    }

    /** In indices without the field, its missing value has the type of the field in another index of the search. */
    public static void inferValueType(ValueSource.Builder source, QueryContext context) {
        if (!source.hasMissing() || source.getValueType() != ValueFormat.Kind.KIND_UNSPECIFIED) {
            return;
        }
        switch (context.fields().type(source.getField())) {
            case LONG, INTEGER, SHORT, BYTE -> source.setValueType(ValueFormat.Kind.LONG);
            case DOUBLE, FLOAT, HALF_FLOAT, SCALED_FLOAT -> source.setValueType(ValueFormat.Kind.DOUBLE);
            case DATE, DATE_NANOS -> source.setValueType(ValueFormat.Kind.DATE);
            case BOOLEAN -> source.setValueType(ValueFormat.Kind.BOOLEAN);
            case IP -> source.setValueType(ValueFormat.Kind.IP);
            case null, default -> {}
        }
    }
}
