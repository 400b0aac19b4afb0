package io.diagon.comparison.differences;

import io.diagon.testing.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the list of known differences from OpenSearch. It has one file for each degree of harm, the greatest first. */
public final class KnownDifferences {
    private static final Path DIRECTORY = Repository.ROOT.resolve("testing/comparison/differences");

    private static final List<JsonNode> SECTIONS = Repository.files(DIRECTORY, ".yaml").stream()
            .filter(file -> Character.isDigit(file.getFileName().toString().charAt(0)))
            .map(KnownDifferences::read)
            .toList();

    private static final Map<String, KnownDifference> BY_NAME =
            all().stream().collect(Collectors.toMap(KnownDifference::name, difference -> difference));

    /** For work on a difference: the random tests then draw and report it. */
    private static final List<String> NOT_AVOIDED =
            List.of(System.getProperty("diagon.differences", "").split(","));

    private KnownDifferences() {}

    /**
     * Whether random tests leave out or tolerate a difference.
     *
     * @throws IllegalArgumentException if the list does not name it, so that no test can hide a difference
     */
    public static boolean isAvoided(String name) {
        if (!BY_NAME.containsKey(name)) {
            throw new IllegalArgumentException("the list of known differences has no entry [" + name + "]");
        }
        return !NOT_AVOIDED.contains(name);
    }

    public static List<KnownDifference> all() {
        return SECTIONS.stream().flatMap(section -> of(section).stream()).toList();
    }

    /** The indices that several entries use, by name. */
    public static JsonNode indices() {
        return read(DIRECTORY.resolve("indices.yaml"));
    }

    /** The list as Markdown, with a table for each degree of harm. */
    static String documentation() {
        return SECTIONS.stream()
                .map(section -> "## %s\n\n%s\n\n| | OpenSearch | Diagon | Why it stays |\n|---|---|---|---|\n%s\n"
                        .formatted(
                                section.required("title").asString(),
                                section.required("text").asString(),
                                of(section).stream().map(KnownDifference::row).collect(Collectors.joining("\n"))))
                .collect(Collectors.joining("\n"));
    }

    private static List<KnownDifference> of(JsonNode section) {
        return section.required("differences").properties().stream()
                .map(entry -> new KnownDifference(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static JsonNode read(Path file) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        Object content = new Yaml(options).load(Repository.read(file));
        return JsonMapper.shared().valueToTree(content);
    }
}
