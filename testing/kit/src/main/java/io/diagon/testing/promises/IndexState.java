package io.diagon.testing.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The columns of the table. Each state proves that the index has reached it: {@link #enter} asserts an event, and
 * {@link #isReached} tests a lasting condition before each promise.
 */
public enum IndexState {
    FRESH {
        @Override
        void enter(TableIndex index) {
            assertThat(primaries(index).at("/translog/uncommitted_operations").asInt())
                    .isPositive();
        }
    },
    MERGED {
        @Override
        boolean isReached(TableIndex index) {
            index.post("_forcemerge?max_num_segments=1", "");
            return primaries(index).at("/segments/count").asInt() == 2;
        }
    },
    PROMOTED {
        @Override
        void enter(TableIndex index) {
            index.shards.promoteReplica();
        }
    },
    MOVING(Trait.MOVES),
    REOPENED {
        @Override
        void enter(TableIndex index) {
            index.post("_close", "");
            assertThat(index.send("GET", "/" + index.name + "/_count", "", 400).toString())
                    .contains("index_closed");
            index.post("_open", "");
        }
    },
    RESTORED {
        @Override
        void enter(TableIndex index) {
            String snapshot = index.snapshot();
            index.send("DELETE", index.path(1), ""); // the model keeps it
            index.post("_close", "");
            index.restore(snapshot, index.name, "\"include_aliases\": true");
        }

        @Override
        List<Refusal> refusals(boolean isCarried) {
            return isCarried ? List.of(Refusal.ofReaders("guides/snapshots.md"), Refusal.OF_CURSOR) : List.of();
        }
    },
    SHRUNK(Trait.ON_TWO_NODES) {
        @Override
        void enter(TableIndex index) {
            index.shards.resize("_shrink", 1);
        }
    },
    SPLIT {
        @Override
        void enter(TableIndex index) {
            index.shards.resize("_split", 4);
        }
    },
    SPLIT_IN_PLACE {
        @Override
        void enter(TableIndex index) {
            index.post("_split", "{\"settings\": {\"index.number_of_shards\": 4}}");
            assertThat(index.shards.count()).isEqualTo(4);
        }
    },
    /** The new index has all documents, and waits for its switch. */
    IN_REBUILD {
        @Override
        void enter(TableIndex index) {
            index.post("_rebuild", "{\"switch\": \"manual\"}");
        }

        @Override
        boolean isReached(TableIndex index) {
            return index.send("GET", "/" + index.name + "/_rebuild", "")
                    .toString()
                    .contains("ready");
        }
    },
    REBUILT {
        @Override
        void enter(TableIndex index) {
            index.post("_rebuild", """
                {"settings": {"number_of_shards": 3}, "mappings": {"properties": {"stock": {"type": "integer"}}}}""");
            assertThat(index.shards.count()).isEqualTo(3);
        }
    },
    CLONED {
        @Override
        void enter(TableIndex index) {
            index.shards.resize("_clone", 2);
        }
    },
    /** The shards are awake, and their segments are only in the repository. */
    UPLOADED {
        @Override
        void enter(TableIndex index) {
            index.set("remote_store.repository", index.cluster.repository());
            index.set("remote_store.upload_interval", "1s");
            index.set("store.data_locality", "partial");
        }

        @Override
        boolean isReached(TableIndex index) {
            return index.shards.areAwake() && !index.shards.haveMappedFiles();
        }
    },
    IDLE(Trait.TWO_IN_SYNC, Trait.IDLES) {
        @Override
        boolean isReached(TableIndex index) {
            index.post("_count", ""); // keeps the engines open
            return super.isReached(index) && index.shards.haveMappedFiles();
        }
    },
    SUSPENDED(Trait.TWO_IN_SYNC, Trait.IDLES) {
        @Override
        void enter(TableIndex index) {
            index.post("_forcemerge?max_num_segments=1", ""); // deletes the files that open scrolls have mapped
            super.enter(index);
        }

        @Override
        boolean isReached(TableIndex index) {
            index.post("_cache/clear?file=true", "");
            return super.isReached(index) && !index.shards.haveMappedFiles();
        }
    },
    /** The new replicas start on the nodes of the old ones. */
    WOKEN(Trait.TWO_IN_SYNC, Trait.ON_TWO_NODES) {
        @Override
        void enter(TableIndex index) {
            IDLE.enter(index);
            index.set("remote_store.idle_after", "10m");
            index.addDocuments();
            assertThat(index.shards.areAwake()).isTrue();
        }
    },
    IDLE_AND_MOVING(Trait.TWO_IN_SYNC, Trait.IDLES, Trait.MOVES),
    ON_SEARCH_REPLICA {
        @Override
        void enter(TableIndex index) {
            index.set("remote_store.repository", index.cluster.repository());
            index.set("number_of_search_replicas", 1);
        }

        @Override
        boolean isReached(TableIndex index) {
            List<JsonNode> nodes = index.post("_search?explain=true&size=1", "").findValues("_node");
            return index.shards.copies().stream()
                    .anyMatch(copy -> copy.path("searchOnly").asBoolean() && nodes.contains(copy.path("node")));
        }
    },
    IDLE_ON_SEARCH_REPLICA(Trait.IDLES) {
        @Override
        void enter(TableIndex index) {
            super.enter(index);
            ON_SEARCH_REPLICA.enter(index);
        }

        @Override
        boolean isReached(TableIndex index) {
            return super.isReached(index) && ON_SEARCH_REPLICA.isReached(index);
        }
    },
    REMOTE_SNAPSHOT {
        @Override
        void enter(TableIndex index) {
            String target = index.prefix + "-remote";
            index.restore(
                    index.snapshot(), target, "\"storage_type\": \"remote_snapshot\", \"include_aliases\": false");
            index.continueAs(target);
            assertThat(index.shards.areIdle()).isTrue();
        }

        @Override
        List<Refusal> refusals(boolean isCarried) {
            Set<Promise> writes = Set.of(Promise.COMPARE_AND_SET, Promise.BY_QUERY);
            return List.of(
                    new Refusal(writes, "cluster_block_exception", "guides/snapshots.md"),
                    new Refusal(
                            Set.of(Promise.SNAPSHOT_AND_RESTORE), "is in a snapshot already", "guides/snapshots.md"));
        }
    },
    /** The documents are in a backing index that has rolled over. */
    IN_DATA_STREAM {
        @Override
        void create(TableIndex index) {
            index.send("PUT", "/_index_template/" + index.prefix, """
                {"index_patterns": ["%s*"], "data_stream": {}, \
                "template": %s}""".formatted(index.prefix, index.definition("")));
            index.send("PUT", "/_data_stream/" + index.name, "");
            index.concreteName = ".ds-" + index.name + "-000001";
        }

        @Override
        void enter(TableIndex index) {
            assertThat(index.post("_rollover?wait_for_active_shards=all", "")
                            .path("old_index")
                            .asString())
                    .isEqualTo(index.concreteName);
        }

        @Override
        List<Refusal> refusals(boolean isCarried) {
            return List.of(new Refusal(Set.of(Promise.ALIAS_FILTERS), "don't support aliases", "guides/lifecycle.md"));
        }
    },
    IN_ROLLING_RESTART(Trait.ON_TWO_NODES, Trait.RESTARTS),
    IDLE_IN_ROLLING_RESTART(Trait.ON_TWO_NODES, Trait.IDLES, Trait.RESTARTS);

    /** The parts that several states share. */
    enum Trait {
        ON_TWO_NODES,
        TWO_IN_SYNC,
        IDLES,
        MOVES,
        RESTARTS
    }

    @SuppressWarnings("ImmutableEnumChecker") // the set is immutable
    private final Set<Trait> traits;

    IndexState(Trait... traits) {
        this.traits = Set.of(traits);
    }

    /** Whether the state stops and starts nodes, which other users of the cluster notice. */
    public boolean restartsNodes() {
        return traits.contains(Trait.RESTARTS);
    }

    /** Whether the state lasts only during {@link #runEvent}. */
    boolean isEvent() {
        return restartsNodes() || traits.contains(Trait.MOVES);
    }

    /** Returns the step that ends the event. */
    Runnable runEvent(TableIndex index) {
        if (restartsNodes()) {
            return index.shards.stopNode();
        }
        index.shards.move();
        return () -> {};
    }

    void create(TableIndex index) {
        String settings = """
            "routing.allocation.include._name": "%s", "write.min_in_sync": %d,""".formatted(
                        traits.contains(Trait.ON_TWO_NODES) ? String.join(",", index.cluster.restartable()) : "*",
                        traits.contains(Trait.TWO_IN_SYNC) ? 2 : 1);
        index.send("PUT", "/" + index.name, index.definition(settings));
    }

    /** Takes the index into the state. It has segments, deletions, open scrolls, and writes without a refresh. */
    void enter(TableIndex index) {
        if (traits.contains(Trait.IDLES)) {
            index.set("remote_store.repository", index.cluster.repository());
            index.set("remote_store.idle_after", "500ms");
            index.set("history.retention", "500ms");
            Poll.until(index.name + " is idle", index.shards::areIdle);
        }
    }

    /** Is polled, and may send the requests that lead back into the state. */
    boolean isReached(TableIndex index) {
        return !traits.contains(Trait.IDLES) || index.shards.areIdle();
    }

    /** @param isCarried whether the request uses something from before the state */
    List<Refusal> refusals(boolean isCarried) {
        List<Refusal> refusals = new ArrayList<>();
        if (restartsNodes()) {
            refusals.add(Refusal.ofReaders("reference/failure-behaviour.md"));
            refusals.add(Refusal.OF_EXPORT);
        }
        if (isCarried && (traits.contains(Trait.IDLES) || this == WOKEN)) {
            refusals.add(Refusal.OF_CURSOR); // the retention has passed
        }
        return refusals;
    }

    private static JsonNode primaries(TableIndex index) {
        return index.send("GET", "/" + index.name + "/_stats", "").at("/_all/primaries");
    }
}
