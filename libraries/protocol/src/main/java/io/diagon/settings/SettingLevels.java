package io.diagon.settings;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Knows the settings that nodes of version 1.0 would ignore, so that they take only their default there. */
public final class SettingLevels {
    private static final List<Setting<?>> OF_VERSION_1_1 = Stream.<List<Setting<?>>>of(
                    RequestSettings.ALL.all(),
                    ShardRuleSettings.ALL.all(),
                    AlertingSettings.ALL.all(),
                    QuerySettings.ofVersion11(),
                    PolicySettings.ofVersion11(),
                    List.of(
                            ClusterSettings.PHASE_TOOK,
                            ClusterSettings.REQUEST_TIMEOUT,
                            ClusterSettings.MAX_SHARD_MEMORY,
                            IndexSettings.MAX_POINT_IN_TIME_SLICES,
                            IndexSettings.ALLOWS_UNMAPPED_FIELDS,
                            IndexSettings.IS_ROLLUP,
                            IndexSettings.PRIMARIES_PER_NODE))
            .flatMap(List::stream)
            .toList();

    private SettingLevels() {}

    /** The names of those that have another value in these cluster or index settings. */
    public static List<String> needingVersion11(Map<String, String> settings) {
        Stream<String> changed = OF_VERSION_1_1.stream()
                .filter(setting -> !setting.in(settings).equals(setting.defaultValue()))
                .map(Setting::name);
        return Stream.concat(changed, RemoteClusterSettings.names(settings).map(Matcher::group))
                .toList();
    }
}
