package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A function with its signature and an example. The example is its line in the reference, and its test.
 *
 * <p>A signature looks like {@code locate, position(part, text, start?)}. Plans use the first name. A question mark
 * makes a parameter optional, and {@code ...} allows any number of further arguments. Only the planner calls a
 * function whose name is no identifier, so such a function needs no example.
 */
public final class FunctionDeclaration {
    /**
     * @param result a text without quotes, or any other value as JSON
     * @param isPpl whether the expression is one of PPL, and not of SQL
     */
    public record Example(String expression, String result, boolean isPpl) {}

    private final List<String> names;
    private final List<String> parameters;
    private final Function<List<Type>, Type> result;
    private int maxArguments;
    private boolean takesNulls;
    private boolean takesArrays;
    private @Nullable Example example;
    private @Nullable Scalar scalar;

    FunctionDeclaration(String signature, Function<List<Type>, Type> result) {
        String[] parts = signature.split("[()]", -1);
        this.names = List.of(parts[0].split(", ", -1));
        this.parameters = parts[1].isEmpty() ? List.of() : List.of(parts[1].split(", ", -1));
        this.maxArguments = parameters.contains("...") ? Integer.MAX_VALUE : parameters.size();
        this.result = result;
        this.takesArrays = parameters.contains("array");
    }

    /** See {@link Scalar#takesNulls}. */
    FunctionDeclaration takingNulls() {
        takesNulls = true;
        return this;
    }

    /** See {@link Scalar#takesArrays}. A parameter with the name {@code array} implies it. */
    FunctionDeclaration takingArrays() {
        takesArrays = true;
        return this;
    }

    FunctionDeclaration example(String expression, String value) {
        example = new Example(expression, value, false);
        return this;
    }

    FunctionDeclaration pplExample(String expression, String value) {
        example = new Example(expression, value, true);
        return this;
    }

    /** Ends the declaration. */
    void body(Scalar.Body body) {
        assert example != null || !names.getFirst().matches("\\w+") : "no example of " + names;
        scalar = new Scalar(names.getFirst(), minArguments(), maxArguments, result, takesNulls, takesArrays, body);
    }

    /** The number of parameters that are not optional. */
    public int minArguments() {
        return (int) parameters.stream().filter(name -> name.matches("\\w+")).count();
    }

    /** The type of a call with arguments of these types. */
    public Type result(List<Type> arguments) {
        return result.apply(arguments);
    }

    Scalar scalar() {
        return Objects.requireNonNull(scalar);
    }

    /** The name, and then its synonyms. */
    public List<String> names() {
        return names;
    }

    /** As the signature has them. */
    public List<String> parameters() {
        return parameters;
    }

    /** Empty for a function of the planner. */
    public Optional<Example> example() {
        return Optional.ofNullable(example);
    }
}
