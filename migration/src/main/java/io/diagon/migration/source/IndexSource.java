package io.diagon.migration.source;

import io.diagon.migration.snapshot.SnapshotShard;
import java.util.List;
import java.util.stream.IntStream;

/** Where the documents of one index come from. */
public sealed interface IndexSource {
    /** {@code live}, or the uuid of the snapshot. A copy can only go on from the same origin. */
    String origin();

    /** Where a new copy ends, by shard. {@code follow} begins there. */
    List<ShardPosition> positions();

    /** @param positions with which the copy has begun, perhaps in an earlier run */
    List<Part> parts(List<ShardPosition> positions);

    record Live(LiveIndex index, List<ShardPosition> positions) implements IndexSource {
        @Override
        public String origin() {
            return "live";
        }

        @Override
        public List<Part> parts(List<ShardPosition> begun) {
            index.refresh();
            return Part.of(index, begun);
        }
    }

    record OfSnapshot(String origin, String index, List<SnapshotShard> shards) implements IndexSource {
        @Override
        public List<ShardPosition> positions() {
            return shards.stream()
                    .map(shard -> new ShardPosition(shard.checkpoint(), shard.checkpoint(), shard.liveDocs()))
                    .toList();
        }

        @Override
        public List<Part> parts(List<ShardPosition> begun) {
            return IntStream.range(0, shards.size())
                    .boxed()
                    .flatMap(number -> {
                        SnapshotShard shard = shards.get(number);
                        return Part.divide(
                                number,
                                shard.liveDocs(),
                                shard.maxDoc(),
                                (from, to, sink) -> shard.read(index, from, to, sink));
                    })
                    .toList();
        }
    }
}
