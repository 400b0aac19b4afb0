package io.diagon.script.painless;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.opensearch.painless.lookup.PainlessLookup;
import org.opensearch.painless.lookup.PainlessLookupBuilder;
import org.opensearch.painless.spi.Allowlist;
import org.opensearch.painless.spi.AllowlistClass;
import org.opensearch.painless.spi.AllowlistLoader;

/** The classes and methods that scripts may use: those of OpenSearch. */
final class PainlessApi {
    /** See {@link Replacements}. */
    private static final Set<String> REPLACED =
            Set.of("java.lang.CharSequence.replaceAll", "java.lang.CharSequence.replaceFirst");

    /** Built when the first script is compiled. */
    static final PainlessLookup LOOKUP = PainlessLookupBuilder.buildFromAllowlists(allowlists());

    private PainlessApi() {}

    private static List<Allowlist> allowlists() {
        List<Allowlist> lists = new ArrayList<>(Allowlist.BASE_ALLOWLISTS);
        lists.add(AllowlistLoader.loadFromResourceFiles(
                Allowlist.class,
                "org.opensearch.ingest.txt",
                "org.opensearch.score.txt",
                "org.opensearch.aggs.movfn.txt"));
        lists.add(AllowlistLoader.loadFromResourceFiles(
                PainlessApi.class, "score.txt", "analysis.txt", "vectors.txt", "emit.txt", "stored.txt", "fields.txt"));
        lists.replaceAll(PainlessApi::restricted);
        lists.add(AllowlistLoader.loadFromResourceFiles(PainlessApi.class, "replacements.txt"));
        return lists;
    }

    /** Functions that take OpenSearch's {@code ScoreScript} read its shards, so they are left out too. */
    private static Allowlist restricted(Allowlist list) {
        return new Allowlist(
                list.classLoader,
                list.allowlistClasses.stream().map(PainlessApi::restricted).toList(),
                list.allowlistImportedMethods,
                list.allowlistClassBindings.stream()
                        .filter(binding ->
                                !binding.canonicalTypeNameParameters.contains("org.opensearch.script.ScoreScript"))
                        .toList(),
                List.of());
    }

    private static AllowlistClass restricted(AllowlistClass type) {
        return new AllowlistClass(
                type.origin,
                type.javaClassName,
                type.allowlistConstructors,
                type.allowlistMethods.stream()
                        .filter(method -> !REPLACED.contains(type.javaClassName + '.' + method.methodName))
                        .toList(),
                type.allowlistFields,
                List.copyOf(type.painlessAnnotations.values()));
    }
}
