package io.diagon.analysis.lucene;

import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.opensearch.Version;
import org.opensearch.analysis.common.CommonAnalysisModulePlugin;
import org.opensearch.cluster.metadata.IndexMetadata;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.index.IndexSettings;
import org.opensearch.index.analysis.AnalysisRegistry;
import org.opensearch.indices.analysis.AnalysisModule;
import org.opensearch.plugin.analysis.AnalysisPhoneticPlugin;
import org.opensearch.plugin.analysis.kuromoji.AnalysisKuromojiPlugin;
import org.opensearch.plugin.analysis.nori.AnalysisNoriPlugin;
import org.opensearch.plugin.analysis.smartcn.AnalysisSmartChinesePlugin;
import org.opensearch.plugin.analysis.stempel.AnalysisStempelPlugin;
import org.opensearch.plugins.AnalysisPlugin;

/** OpenSearch's registry of analysis components, and the settings that it reads. */
final class Components {
    private static final List<AnalysisPlugin> PLUGINS = List.of(
            new IcuComponents(),
            new AnalysisKuromojiPlugin(),
            new AnalysisNoriPlugin(),
            new AnalysisSmartChinesePlugin(),
            new AnalysisStempelPlugin(),
            new AnalysisPhoneticPlugin());
    private static final CommonAnalysisModulePlugin COMMON = new CommonAnalysisModulePlugin();

    static {
        COMMON.createComponents(null, null, null, null, new TokenScripts(), null, null, null, null, null, null);
    }

    /** For the built-in analyzers, which read no files. It builds each when it is first asked for. */
    static final AnalysisRegistry BUILT_IN = registry(Path.of(""), PLUGINS);

    private Components() {}

    /** A registry with all components. */
    static AnalysisRegistry all(Path directory) {
        return registry(directory, PLUGINS);
    }

    /**
     * A registry without the plugins that the settings do not name. OpenSearch builds all analyzers of a registry for
     * each index, and the dictionaries of Japanese, Korean and Chinese would fill a small heap.
     */
    static AnalysisRegistry namedBy(AnalysisSettings settings, Path directory) {
        Set<String> names = new HashSet<>();
        for (List<AnalysisComponent> components : byKind(settings).values()) {
            for (AnalysisComponent component : components) {
                names.add(component.getType());
                for (String parameter : List.of("tokenizer", "char_filter", "filter", "filters", "synonym_analyzer")) {
                    if (component.containsParameters(parameter)) {
                        component
                                .getParametersOrThrow(parameter)
                                .getValuesList()
                                .forEach(value -> Collections.addAll(names, value.split("[,\\s]+")));
                    }
                }
            }
        }
        return registry(
                directory,
                PLUGINS.stream().filter(plugin -> hasAny(plugin, names)).toList());
    }

    private static boolean hasAny(AnalysisPlugin plugin, Set<String> names) {
        return names.stream()
                .anyMatch(name -> plugin.getAnalyzers().containsKey(name)
                        || plugin.getTokenizers().containsKey(name)
                        || plugin.getTokenFilters().containsKey(name)
                        || plugin.getCharFilters().containsKey(name));
    }

    private static AnalysisRegistry registry(Path directory, List<AnalysisPlugin> optional) {
        List<AnalysisPlugin> plugins = new ArrayList<>(optional);
        plugins.addFirst(COMMON);
        Settings node = Settings.builder()
                .put("path.home", directory.toAbsolutePath().toString())
                .put("indices.analysis.hunspell.dictionary.lazy", true)
                .build();
        try {
            return new AnalysisModule(new Environment(node, directory), plugins).getAnalysisRegistry();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param limits has {@code max_ngram_diff} and {@code max_shingle_diff}, if they apply */
    static IndexSettings indexSettings(AnalysisSettings analysis, AnalysisSettings limits) {
        Settings.Builder settings = Settings.builder()
                .put(IndexMetadata.SETTING_VERSION_CREATED, Version.CURRENT)
                .put("index.max_ngram_diff", limits.hasMaxNgramDiff() ? limits.getMaxNgramDiff() : Integer.MAX_VALUE)
                .put(
                        "index.max_shingle_diff",
                        limits.hasMaxShingleDiff() ? limits.getMaxShingleDiff() : Integer.MAX_VALUE);
        byKind(analysis).forEach((kind, components) -> {
            for (AnalysisComponent component : components) {
                String prefix = "index.analysis." + kind + '.' + component.getName() + '.';
                if (!component.getType().isEmpty()) {
                    settings.put(prefix + "type", component.getType());
                }
                component.getParametersMap().forEach((name, value) -> {
                    if (value.getIsArray() || value.getValuesCount() != 1) {
                        settings.putList(prefix + name, value.getValuesList());
                    } else {
                        settings.put(prefix + name, value.getValues(0));
                    }
                });
            }
        });
        return new IndexSettings(
                IndexMetadata.builder("index")
                        .settings(settings)
                        .numberOfShards(1)
                        .numberOfReplicas(0)
                        .build(),
                Settings.EMPTY);
    }

    /** The definition as the JSON object that it was. */
    static Map<String, Object> asMap(AnalysisComponent component) {
        Map<String, Object> definition = new HashMap<>(Map.of("type", component.getType()));
        component
                .getParametersMap()
                .forEach((name, value) -> definition.put(
                        name, value.getIsArray() ? List.copyOf(value.getValuesList()) : value.getValues(0)));
        return definition;
    }

    private static Map<String, List<AnalysisComponent>> byKind(AnalysisSettings settings) {
        return Map.of(
                "analyzer", settings.getAnalyzersList(),
                "normalizer", settings.getNormalizersList(),
                "tokenizer", settings.getTokenizersList(),
                "filter", settings.getTokenFiltersList(),
                "char_filter", settings.getCharFiltersList());
    }
}
