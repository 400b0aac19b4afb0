package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The table of all scalar functions. Immutable once the class is loaded. */
public final class Functions {
    private static final List<Chapter> CHAPTERS = List.of(
            chapter("Conditions", Conditions::define), chapter("Numbers", MathFunctions::define),
            chapter("Texts", TextFunctions::define), chapter("Parts of texts", Extractions::define),
            chapter("Dates and times", DateFunctions::define), chapter("Buckets", Buckets::define),
            chapter("Arrays", ArrayFunctions::define), chapter("JSON", JsonFunctions::define),
            chapter("Conversions", Conversions::define), chapter("IP addresses", Addresses::define));

    private static final Map<String, Scalar> BY_NAME = CHAPTERS.stream()
            .flatMap(chapter -> chapter.functions.stream())
            .flatMap(function -> function.names().stream().map(name -> Map.entry(name, function.scalar())))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /** The functions under one heading of the reference. */
    public record Chapter(String title, List<FunctionDeclaration> functions) {
        /** @param signature as {@link FunctionDeclaration} describes it */
        FunctionDeclaration function(String signature, Type result) {
            return function(signature, _ -> result);
        }

        /** @param result gets the types of the arguments */
        FunctionDeclaration function(String signature, Function<List<Type>, Type> result) {
            functions.add(new FunctionDeclaration(signature, result));
            return functions.getLast();
        }
    }

    private Functions() {}

    private static Chapter chapter(String title, Consumer<Chapter> define) {
        Chapter chapter = new Chapter(title, new ArrayList<>());
        define.accept(chapter);
        return new Chapter(title, List.copyOf(chapter.functions));
    }

    /** All declarations, in the order of the reference. */
    public static List<Chapter> chapters() {
        return CHAPTERS;
    }

    /** @param name in lower case */
    public static Optional<Scalar> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** For a name that the planner knows. */
    public static Scalar get(String name) {
        return find(name).orElseThrow();
    }

    /** All names, sorted. */
    public static Set<String> names() {
        return new TreeSet<>(BY_NAME.keySet());
    }
}
