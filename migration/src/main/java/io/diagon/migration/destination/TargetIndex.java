package io.diagon.migration.destination;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.migration.metadata.Definition;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.OldSettings;
import io.diagon.migration.source.LiveIndex;
import io.diagon.migration.source.ShardPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** One index of a migration in Diagon. All its state is in the journal, so a new process can go on after each step. */
public record TargetIndex(RemoteCluster diagon, Journal journal, String name) {
    /**
     * The settings that writes of the migration need. The documents have been through their pipelines. A document that
     * was created again has a lower version than its deletion. The journal must not be ahead of the disks.
     */
    public static final Map<String, Object> FOR_WRITES =
            Map.of("index.final_pipeline", "_none", "index.gc_deletes", "0s", "index.translog.durability", "request");

    /** Replicas copy the finished segments afterwards. */
    public static final Map<String, Object> FOR_LOAD = Map.of(
            "index.number_of_replicas",
            0,
            "index.auto_expand_replicas",
            "false",
            "index.write.wait_for_active_shards",
            1,
            "index.refresh_interval",
            "-1");

    static final String STARTS = "start/";

    /**
     * The beginning of a copy.
     *
     * @param cluster the uuid of the old cluster
     * @param identity of the old index
     * @param uuid of the index in Diagon
     * @param origin see {@link IndexSource#origin}
     * @param finding about the definition
     */
    public record Start(
            String cluster,
            String identity,
            String uuid,
            String dataStream,
            String origin,
            List<ShardPosition> shards,
            Finding finding) {}

    /** Reads from the journal how the copy began; empty if it has not begun. It starts nothing. */
    public Optional<Start> start() {
        return journal.get(STARTS + name + "/").asOptional().map(json -> Response.JSON.treeToValue(json, Start.class));
    }

    /** Reads a journal entry of this index; a missing node for an unknown key. */
    public JsonNode get(String key) {
        return journal.get("index/" + name + "/" + key);
    }

    /** The values of all keys with a prefix. */
    public List<JsonNode> all(String prefix) {
        return journal.keys("index/" + name + "/" + prefix).stream()
                .map(key -> get(prefix + key))
                .toList();
    }

    /** Writes a journal entry of this index, and blocks until it is on disk. */
    public void put(String key, Object value) {
        journal.put("index/" + name + "/" + key, value);
    }

    /** Removes the journal entries of this index. The index itself stays in Diagon. */
    public void forget() {
        journal.removeAll(STARTS + name + "/");
        journal.removeAll("index/" + name + "/");
    }

    private String path(String endpoint) {
        return Kind.INDEX.path(name) + "/" + endpoint;
    }

    /** Flat; a missing node if there is no such index. */
    private JsonNode settings() {
        Response response = diagon.send("GET", path("_settings?flat_settings"), null);
        return response.status() == 404
                ? MissingNode.getInstance()
                : response.requireOk().json().path(name).path("settings");
    }

    /** Whether Diagon has the index that the copy has begun with. */
    public boolean isIntact() {
        return start().filter(
                        start -> start.uuid.equals(settings().path("index.uuid").asString("")))
                .isPresent();
    }

    /** Reads the copy in Diagon from its primaries, without a search pipeline. */
    public LiveIndex reader() {
        return new LiveIndex(
                diagon, name, settings().path("index.max_result_window").asInt(10_000), true, true);
    }

    /** The end of each shard. It waits for shards that are starting. */
    public List<ShardPosition> positions() {
        JsonNode settings = settings();
        String uuid = settings.path("index.uuid").asString();
        int count = settings.path("index.number_of_shards").asInt();
        Map<Integer, ShardPosition> shards = diagon.retries()
                .until(() -> ShardPosition.read(diagon, name).getOrDefault(uuid, Map.of()), all -> all.size() == count);
        if (shards.size() != count) {
            throw new MigrationFailure("a shard of [" + name + "] has no primary in Diagon");
        }
        return shards.values().stream()
                .map(shard -> new ShardPosition(shard.maxSeqNo(), shard.maxSeqNo(), shard.documents()))
                .toList();
    }

    /**
     * Judges an index of this name that Diagon has already; empty if it has none. An empty index is the user's own
     * definition.
     */
    public static Optional<Finding> findExisting(RemoteCluster diagon, String name) {
        if (!new Installer(diagon).exists(Kind.INDEX, name)) {
            return Optional.empty();
        }
        LiveIndex present = new LiveIndex(diagon, name, 0, true, true);
        present.refresh();
        return Optional.of(
                present.count() == 0
                        ? Finding.accepted(Kind.INDEX, name, List.of(Installer.KEPT))
                        : Finding.blocks(
                                Kind.INDEX,
                                name,
                                "Diagon has documents under this name that are not from this migration"));
    }

    /** Creates the index, and records the start unless the finding blocks. */
    public Finding begin(String cluster, OldIndex index, String origin, List<ShardPosition> shards) {
        forget();
        Optional<Finding> existing = findExisting(diagon, name);
        Finding finding = existing.orElseGet(() -> new Installer(diagon).put(index.definition()));
        if (finding.isBlocking()) {
            return finding;
        }
        JsonNode settings = settings();
        boolean hasAge = settings.path("index.creation_date").asString().equals(index.setting("index.creation_date"));
        if (existing.isEmpty() && (!hasAge || (index.mappings().path("_source").isEmpty() && filtersSource()))) {
            new Installer(diagon).deleteIndex(name, index.dataStream());
            throw new MigrationFailure("the masters of Diagon are older than this command, and change [" + name + "]");
        }
        put("settings", index.wantedSettings());
        put("mappings", Definition.fingerprint(index.mappings()));
        put("suspended", index.wantedSettings().retain(OldSettings.WRITE_BLOCKS));
        journal.put(
                STARTS + name + "/",
                new Start(
                        cluster,
                        index.identity(),
                        settings.path("index.uuid").asString(),
                        index.dataStream(),
                        origin,
                        shards,
                        finding));
        return finding;
    }

    /** Whether the last copy has left it out. The user may then have deleted its original to free space. */
    public boolean isOfEarlierCopy() {
        return get("earlier").asBoolean(false);
    }

    /** Records {@link #isOfEarlierCopy} in the journal, but only if the value changes. */
    public void setOfEarlierCopy(boolean isEarlier) {
        if (isEarlier != isOfEarlierCopy()) {
            put("earlier", isEarlier);
        }
    }

    private boolean filtersSource() {
        return !diagon.get(path("_mapping")).path(name).at("/mappings/_source").isEmpty();
    }

    /** Lifts the blocks and overrides these settings, until {@link #resume}. */
    public void suspend(Map<String, Object> overrides) {
        JsonNode current = settings();
        ObjectNode saved = suspended();
        List<String> blocks =
                OldSettings.WRITE_BLOCKS.stream().filter(current::has).toList();
        Stream.concat(overrides.keySet().stream(), blocks.stream())
                .filter(setting -> !saved.has(setting))
                .forEach(setting -> saved.set(setting, current.get(setting)));
        put("suspended", saved);
        blocks.reversed()
                .forEach(block -> update(Collections.singletonMap(block, null)).requireOk());
        update(overrides).requireOk();
    }

    private ObjectNode suspended() {
        return get("suspended").asObjectOpt().orElseGet(Response.JSON::createObjectNode);
    }

    /** Restores the settings and then the blocks that {@link #suspend} has saved, if the index is intact. */
    public void resume() {
        if (suspended().isEmpty() || !isIntact()) {
            return;
        }
        suspend(FOR_WRITES); // an interrupted call may have set the blocks
        ObjectNode saved = suspended();
        update(saved.deepCopy().remove(OldSettings.WRITE_BLOCKS)).requireOk();
        if (!saved.retain(OldSettings.WRITE_BLOCKS).isEmpty()) {
            update(saved).requireOk();
        }
        put("suspended", Map.of());
    }

    private Response update(Object settings) {
        return diagon.send("PUT", path("_settings"), settings);
    }

    /** Applies the changes of the mappings and the settings since the last call. */
    public Finding follow(OldIndex index) {
        String mappings = Definition.fingerprint(index.mappings());
        ObjectNode wanted = index.wantedSettings();
        JsonNode before = get("settings");
        if (mappings.equals(get("mappings").asString()) && wanted.toString().equals(before.toString())) {
            return Finding.accepted(Kind.INDEX, name, List.of());
        }
        suspend(FOR_WRITES);
        List<String> changes = new ArrayList<>();
        Set<String> names = new TreeSet<>(wanted.propertyNames());
        names.addAll(before.propertyNames());
        names.removeIf(setting -> wanted.path(setting).equals(before.path(setting)));
        for (String setting : names) {
            if (suspended().has(setting) || OldSettings.WRITE_BLOCKS.contains(setting)) {
                put("suspended", suspended().set(setting, wanted.get(setting)));
                continue;
            }
            Response response = update(Collections.singletonMap(setting, wanted.get(setting)));
            if (!response.isOk() && OldSettings.isEssential(setting)) {
                return Finding.blocks(
                        Kind.INDEX, name, response.reason() + ". Delete the index in Diagon to copy it again");
            } else if (!response.isOk()) {
                changes.add("drops the change of " + setting + ", because Diagon refuses it");
            }
        }
        put("settings", wanted);
        Response response = diagon.send("PUT", path("_mapping"), index.mappings());
        if (!response.isOk() && !start().orElseThrow().finding.reason().equals(Installer.KEPT)) {
            return Finding.blocks(Kind.INDEX, name, response.reason());
        } else if (!response.isOk()) {
            changes.add("the mappings have changed, and " + Installer.KEPT);
        }
        put("mappings", mappings);
        return Finding.accepted(Kind.INDEX, name, changes);
    }

    JsonNode aliases() {
        return get("aliases");
    }

    boolean hasAliases(JsonNode wanted) {
        return wanted.isEmpty() ? aliases().isEmpty() : wanted.equals(aliases());
    }

    void recordAliases(JsonNode aliases) {
        put("aliases", aliases.isEmpty() ? Map.of() : aliases);
    }

    /**
     * Puts the index into the state of its policy. The actions of that state begin again.
     *
     * @param policy missing: the index has none, and gets none from a template
     */
    public void startPolicy(JsonNode policy) {
        if (!get("policy").isString() || !policy.toString().equals(get("policy").asString())) {
            restartPolicy(policy);
        }
    }

    /** Also if the index has this policy already, because it keeps the definition of the time when it got it. */
    public void restartPolicy(JsonNode policy) {
        if (policy.isMissingNode()
                && get("policy").isString()
                && get("policy").asString().isEmpty()) {
            return; // any policy that the index has now comes from the user
        }
        String failure = policyFailure(diagon.call("POST", "/_plugins/_ism/remove" + Kind.INDEX.path(name), null));
        if (!failure.isEmpty() && !failure.contains("does not have a policy")) {
            throw new MigrationFailure("the policy of [" + name + "] cannot be removed: " + failure);
        }
        if (!policy.isMissingNode()) {
            Response response = diagon.send("POST", "/_plugins/_ism/add" + Kind.INDEX.path(name), policy);
            String refusal = response.isOk() ? policyFailure(response.json()) : response.reason();
            if (!refusal.isEmpty()) {
                System.out.println(Finding.skipped(Kind.POLICY, "of " + name, refusal));
                return;
            }
        }
        put("policy", policy.toString());
    }

    private static String policyFailure(JsonNode response) {
        return response.at("/failed_indices/0/reason").asString("");
    }
}
