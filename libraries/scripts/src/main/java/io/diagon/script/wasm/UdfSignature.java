package io.diagon.script.wasm;

import static io.diagon.error.SearchException.invalid;

import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.ValType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a user declares about a WASM function.
 *
 * @param function the name of the export
 */
public record UdfSignature(String function, List<Parameter> parameters, boolean returnsBoolean) {
    public enum ParameterType {
        DOUBLE,
        LONG,
        STRING
    }

    /**
     * @param field the function gets this column; null: it gets one value
     * @param value the value; for a column that of documents without one. Null: none
     */
    public record Parameter(
            String name,
            ParameterType type,
            @Nullable String field,
            @Nullable Object value) {
        public Parameter {
            if (value != null && !(type == ParameterType.STRING ? value instanceof String : value instanceof Number)) {
                throw invalid("parameter [" + name + "] is a [" + type.name().toLowerCase(Locale.ROOT) + "], found ["
                        + value + "]");
            }
        }

        /** Columns and texts are passed by address. */
        ValType wasmType() {
            return field != null || type == ParameterType.STRING
                    ? ValType.I32
                    : type == ParameterType.LONG ? ValType.I64 : ValType.F64;
        }
    }

    /** Fails with ILLEGAL_ARGUMENT. */
    static UdfSignature parse(Map<String, @Nullable Object> definition) {
        requireKnown(definition, Set.of("function", "parameters", "returns", "description"));
        String returns = text(definition, "returns");
        if (!returns.equals("boolean") && !returns.equals("double")) {
            throw invalid("[returns] must be [boolean] or [double], found [" + returns + "]");
        }
        if (!(definition.getOrDefault("parameters", List.of()) instanceof List<?> declared)) {
            throw invalid("[parameters] must be an array");
        }
        List<Parameter> parameters =
                declared.stream().map(UdfSignature::parameter).toList();
        if (names(parameters).size() < parameters.size()) {
            throw invalid("[parameters] must have distinct names");
        }
        return new UdfSignature(text(definition, "function"), parameters, returns.equals("boolean"));
    }

    private static Parameter parameter(@Nullable Object declaration) {
        if (!(declaration instanceof Map<?, ?> options)) {
            throw invalid("a parameter must be an object with [name] and [type]");
        }
        boolean isColumn = options.containsKey("field");
        String fallback = isColumn ? "missing" : "default";
        requireKnown(options, Set.of("name", "type", "field", fallback));
        ParameterType type =
                switch (text(options, "type")) {
                    case "double" -> ParameterType.DOUBLE;
                    case "long" -> ParameterType.LONG;
                    case "string" -> ParameterType.STRING;
                    default ->
                        throw invalid(
                                "[type] must be [double], [long] or [string], found [" + options.get("type") + "]");
                };
        return new Parameter(
                text(options, "name"), type, isColumn ? text(options, "field") : null, options.get(fallback));
    }

    /** The number of documents, the address of the results, and the parameters. */
    FunctionType wasmType() {
        return FunctionType.of(
                Stream.concat(
                                Stream.of(ValType.I32, ValType.I32),
                                parameters.stream().map(Parameter::wasmType))
                        .toList(),
                List.of());
    }

    /** Returns the parameters with the values of a request. For a column, the request may name another field. */
    public List<Parameter> bind(Map<String, @Nullable Object> given) {
        requireKnown(given, names(parameters));
        return parameters.stream()
                .map(declared -> {
                    Object value = given.get(declared.name);
                    if (value == null && declared.field == null && declared.value == null) {
                        throw invalid("required parameter is missing [" + declared.name + "]");
                    }
                    return value == null
                            ? declared
                            : declared.field == null
                                    ? new Parameter(declared.name, declared.type, null, value)
                                    : new Parameter(
                                            declared.name, declared.type, text(given, declared.name), declared.value);
                })
                .toList();
    }

    private static Set<String> names(List<Parameter> parameters) {
        return parameters.stream().map(Parameter::name).collect(Collectors.toSet());
    }

    private static void requireKnown(Map<?, ?> options, Set<String> known) {
        for (Object name : options.keySet()) {
            if (!known.contains(name)) {
                throw invalid("unknown parameter [" + name + "], expected one of " + new TreeSet<>(known));
            }
        }
    }

    private static String text(Map<?, ?> options, String name) {
        if (options.get(name) instanceof String text) {
            return text;
        }
        throw invalid("[" + name + "] must be a string");
    }
}
