package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;
import static io.diagon.settings.IndexSettings.APPEND_ONLY;
import static io.diagon.settings.IndexSettings.CODEC;
import static io.diagon.settings.IndexSettings.MAX_SHARDS;
import static io.diagon.settings.IndexSettings.PRIVATE;
import static io.diagon.settings.IndexSettings.REPLICAS;
import static io.diagon.settings.IndexSettings.ROUTING_PARTITION_SIZE;
import static io.diagon.settings.IndexSettings.ROUTING_SHARDS;
import static io.diagon.settings.IndexSettings.SHARDS;
import static io.diagon.settings.IndexSettings.SOFT_DELETES;
import static io.diagon.settings.IndexSettings.SORT_FIELD;
import static io.diagon.settings.IndexSettings.SORT_MISSING;
import static io.diagon.settings.IndexSettings.SORT_MODE;
import static io.diagon.settings.IndexSettings.SORT_ORDER;
import static io.diagon.settings.IndexSettings.WAIT_FOR_ACTIVE_SHARDS;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.IndexMapping;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the settings of a new index, and changes of them. */
public final class IndexSettingRules {

    /** They describe the documents or the shards that exist, so not even a closed index can change them. */
    private static final Set<Setting<?>> FINAL = Set.of(
            SHARDS,
            ROUTING_SHARDS,
            ROUTING_PARTITION_SIZE,
            APPEND_ONLY,
            SOFT_DELETES,
            SORT_FIELD,
            SORT_ORDER,
            SORT_MISSING,
            SORT_MODE);

    /** Every node parses the settings of an index again and again, and the master its filters for each shard. */
    private static final int MAX_SETTINGS = 500;

    private static final int MAX_CHARACTERS = 256 << 10;
    private static final int MAX_ALLOCATION_CHARACTERS = 8 << 10;
    private static final int MAX_NUMBER_LENGTH = 100;

    private IndexSettingRules() {}

    /** @throws SearchException ILLEGAL_ARGUMENT if settings contradict each other or the mapping */
    public static void checkTogether(Map<String, String> settings, IndexMapping mapping) {
        var _ = SimilaritySettings.parse(settings);
        int partitions = ROUTING_PARTITION_SIZE.in(settings);
        if (partitions > 1 && !mapping.getRoutingRequired() && mapping.getPropertiesCount() > 0) {
            throw invalid("mapping type [_doc] must have routing required for partitioned index");
        }
        int routingShards = settings.containsKey(ROUTING_SHARDS.name()) ? ROUTING_SHARDS.in(settings) : MAX_SHARDS;
        if (partitions > 1 && partitions >= routingShards) {
            throw invalid("routing partition size [" + partitions
                    + "] should be less than the number of routing shards [" + routingShards + "]");
        }
    }

    /** @throws SearchException SETTINGS if a setting does not exist, ILLEGAL_ARGUMENT if a value is invalid */
    public static void checkNew(Map<String, String> settings) {
        requireSmall(settings);
        settings.forEach(IndexSettingRules::checkValue);
    }

    /**
     * @param index as it is before the update. An unknown setting that an older version has stored can be removed.
     * @param removed settings that are reset to their defaults
     */
    public static void checkUpdate(IndexMetadata index, Map<String, String> settings, List<String> removed) {
        Map<String, String> after = new HashMap<>(index.getSettingsMap());
        removed.forEach(after::remove);
        after.putAll(settings);
        requireSmall(after);
        settings.forEach((name, value) -> {
            checkChangeable(index, name);
            checkValue(name, value);
        });
        removed.stream()
                .filter(name -> IndexSettings.catalogue().find(name).isPresent() || !index.containsSettings(name))
                .forEach(name -> checkChangeable(index, name));
    }

    /**
     * @throws SearchException ILLEGAL_ARGUMENT if the number of routing shards is not a multiple of the number of
     *     shards
     */
    public static void requireRoutingShards(Map<String, String> settings) {
        int shards = SHARDS.in(settings);
        int slots = ROUTING_SHARDS.in(settings);
        if (settings.containsKey(ROUTING_SHARDS.name()) && slots % shards != 0) {
            throw invalid(
                    slots < shards
                            ? ROUTING_SHARDS.name() + " [" + slots + "] must be >= " + SHARDS.name() + " [" + shards
                                    + "]"
                            : "the number of source shards [" + shards + "] must be a factor of [" + slots + "]");
        }
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if writes would wait for more copies than the index has */
    public static void requireActiveShards(Map<String, String> settings) {
        int copies = REPLICAS.in(settings) + 1;
        int wanted = WAIT_FOR_ACTIVE_SHARDS.in(settings);
        if (wanted > copies) {
            throw invalid("invalid " + WAIT_FOR_ACTIVE_SHARDS.name() + "[" + wanted
                    + "]: cannot be greater than number of shard copies [" + copies + "]");
        }
    }

    /**
     * The settings of a copy of the index. Those that describe its segments can not change, except the codec, which
     * applies to new segments.
     */
    public static Map<String, String> overridden(
            IndexMetadata index, Map<String, String> changed, List<String> removed) {
        Map<String, String> checked = new HashMap<>(changed);
        checked.entrySet().removeAll(index.getSettingsMap().entrySet());
        checked.remove(CODEC.name());
        checkUpdate(index.toBuilder().setState(IndexMetadata.State.OPEN).build(), checked, removed);
        Map<String, String> settings = new HashMap<>(index.getSettingsMap());
        removed.forEach(settings::remove);
        settings.putAll(changed);
        requireActiveShards(settings);
        return settings;
    }

    /** A number may be padded with zeros, and some settings are parsed for each document. */
    private static void checkValue(String name, String value) {
        Object parsed = known(name).parse(value);
        if (value.length() > MAX_NUMBER_LENGTH && (parsed instanceof Number || parsed instanceof Duration)) {
            throw invalid("the value of [" + name + "] has more than [" + MAX_NUMBER_LENGTH + "] characters");
        }
    }

    private static void requireSmall(Map<String, String> settings) {
        if (settings.size() > MAX_SETTINGS) {
            throw invalid("an index may have at most [" + MAX_SETTINGS + "] settings");
        }
        requireLength(settings, "index.", MAX_CHARACTERS);
        requireLength(settings, "index.routing.allocation.", MAX_ALLOCATION_CHARACTERS);
    }

    private static void requireLength(Map<String, String> settings, String prefix, int limit) {
        if (Setting.characters(settings, prefix) > limit) {
            throw invalid("the settings [" + prefix + "*] have more than [" + limit + "] characters together");
        }
    }

    private static void checkChangeable(IndexMetadata index, String name) {
        if (PRIVATE.contains(name)) {
            throw new SearchException(
                    ErrorCode.SETTINGS,
                    "can not update private setting [" + name + "]; this setting is managed by Diagon");
        }
        boolean isClosed = index.getState() == IndexMetadata.State.CLOSED;
        if (isClosed && FINAL.contains(known(name))) {
            throw new SearchException(
                    ErrorCode.SETTINGS, "final " + index.getName() + " setting [" + name + "], not updateable");
        }
        if (name.startsWith("index.analysis.") || !(known(name).dynamic() || isClosed)) {
            throw invalid("Can't update non dynamic settings [[" + name + "]] for open indices [[" + index.getName()
                    + "/" + index.getUuid() + "]]");
        }
    }

    /** @throws SearchException SETTINGS if the setting does not exist */
    public static Setting<?> known(String name) {
        if (PRIVATE.contains(name)) {
            throw invalid("private index setting [" + name + "] can not be set explicitly");
        }
        return IndexSettings.catalogue()
                .find(name)
                .orElseThrow(() -> new SearchException(
                        ErrorCode.SETTINGS,
                        "unknown setting [" + name
                                + "] please check that any required plugins are installed, or check the breaking "
                                + "changes documentation for removed settings"));
    }
}
