package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.Similarity;
import io.diagon.protocol.mapping.Similarity.Model;
import io.diagon.protocol.mapping.Similarity.Normalization;
import io.diagon.protocol.script.Script;
import io.diagon.text.UpperCase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Parses the scoring models that an index defines as {@code index.similarity.NAME.*}. */
public final class SimilaritySettings {
    static final String PREFIX = "index.similarity.";

    private static final Set<String> BUILT_IN = Set.of(
            "BM25",
            "LegacyBM25",
            "boolean",
            "classic",
            "DFR",
            "DFI",
            "IB",
            "LMDirichlet",
            "LMJelinekMercer",
            "scripted");

    private final String name;

    /** The parameters that are not read yet. */
    private final Map<String, String> unread;

    private SimilaritySettings(String name, Map<String, String> parameters) {
        this.name = name;
        this.unread = parameters;
    }

    /**
     * @return the similarities by name
     * @throws SearchException ILLEGAL_ARGUMENT if one is invalid
     */
    public static Map<String, Similarity> parse(Map<String, String> settings) {
        Map<String, Map<String, String>> groups = new HashMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                String[] parts = key.substring(PREFIX.length()).split("\\.", 2);
                groups.computeIfAbsent(parts[0], _ -> new TreeMap<>()).put(parts[parts.length - 1], value);
            }
        });
        Map<String, Similarity> similarities = new HashMap<>();
        groups.forEach((name, parameters) -> similarities.put(name, new SimilaritySettings(name, parameters).read()));
        return similarities;
    }

    private Similarity read() {
        String type = unread.remove("type");
        if (type == null && name.equals("default")) {
            type = "BM25";
        }
        if (BUILT_IN.contains(name)) {
            throw invalid("Cannot redefine built-in Similarity [" + name + "]");
        }
        if (type == null) {
            throw invalid("Similarity [" + name + "] must have an associated type");
        }
        Similarity.Builder model = Similarity.newBuilder();
        switch (type) {
            case "BM25", "LegacyBM25" ->
                model.setType(type.equals("BM25") ? Similarity.Type.BM25 : Similarity.Type.LEGACY_BM25)
                        .setK1(number("k1", 1.2f, 0, Float.MAX_VALUE))
                        .setB(number("b", 0.75f, 0, 1))
                        .setCountsOverlaps(!ValueType.bool().parse(take("discount_overlaps", "true"), name));
            case "boolean" -> model.setType(Similarity.Type.BOOLEAN);
            case "DFR" ->
                normalized(model.setType(Similarity.Type.DFR))
                        .setModel(Model.valueOf(choice("basic_model", "g", "if", "in", "ine")))
                        .setUsesTotalTermFreq(choice("after_effect", "b", "l").equals("B"));
            case "DFI" ->
                model.setType(Similarity.Type.DFI)
                        .setModel(Model.valueOf(
                                choice("independence_measure", "standardized", "saturated", "chisquared")));
            case "IB" ->
                normalized(model.setType(Similarity.Type.IB))
                        .setModel(Model.valueOf(choice("distribution", "ll", "spl")))
                        .setUsesTotalTermFreq(choice("lambda", "df", "ttf").equals("TTF"));
            case "LMDirichlet" ->
                model.setType(Similarity.Type.LM_DIRICHLET)
                        .setParameter(number("mu", 2000, Float.MIN_NORMAL, Float.MAX_VALUE));
            case "LMJelinekMercer" ->
                model.setType(Similarity.Type.LM_JELINEK_MERCER)
                        .setParameter(number("lambda", 0.1f, Float.MIN_NORMAL, 1));
            case "scripted" -> {
                model.setType(Similarity.Type.SCRIPTED)
                        .setCountsOverlaps(!ValueType.bool().parse(take("discount_overlaps", "true"), name))
                        .setScript(script("script"));
                if (unread.keySet().stream().anyMatch(key -> key.startsWith("weight_script"))) {
                    model.setWeightScript(script("weight_script"));
                }
            }
            default -> throw invalid("Unknown Similarity type [" + type + "] for [" + name + "]");
        }
        if (!unread.isEmpty()) {
            throw invalid("Unknown settings for similarity of type [" + type + "]: " + unread.keySet());
        }
        return model.build();
    }

    private Similarity.Builder normalized(Similarity.Builder model) {
        Normalization chosen = Normalization.valueOf(choice("normalization", "no", "h1", "h2", "h3", "z"));
        Map<Normalization, Float> parameters = Map.of(
                Normalization.H1, number("normalization.h1.c", 1, 0, Float.MAX_VALUE),
                Normalization.H2, number("normalization.h2.c", 1, 0, Float.MAX_VALUE),
                Normalization.H3, number("normalization.h3.c", 800, Float.MIN_NORMAL, Float.MAX_VALUE),
                Normalization.Z, number("normalization.z.z", 0.3f, Float.MIN_NORMAL, Math.nextDown(0.5f)));
        return model.setNormalization(chosen).setParameter(parameters.getOrDefault(chosen, 0f));
    }

    private Script script(String parameter) {
        Script.Builder script = Script.newBuilder()
                .setContext(Script.Context.SIMILARITY)
                .setLang(take(parameter + ".lang", "painless"));
        String source = take(parameter + ".source", take(parameter, ""));
        String id = take(parameter + ".id", "");
        if (source.isEmpty() == id.isEmpty()) {
            throw invalid("Similarity [" + name + "] needs either a source or an id in [" + parameter + "]");
        }
        return (id.isEmpty() ? script.setSource(source) : script.setId(id)).build();
    }

    private String take(String parameter, String otherwise) {
        String value = unread.remove(parameter);
        return value == null ? otherwise : value;
    }

    private float number(String parameter, float otherwise, float min, float max) {
        return ValueType.decimal(min, max)
                .parse(take(parameter, Float.toString(otherwise)), PREFIX + name + '.' + parameter);
    }

    /** Returns the value in upper case. */
    private String choice(String parameter, String... allowed) {
        String value = take(parameter, "");
        if (!List.of(allowed).contains(value)) {
            throw invalid("Unsupported " + parameter + " [" + value + "], expected one of " + List.of(allowed));
        }
        return UpperCase.of(value);
    }
}
