package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.COUNT;
import static io.diagon.dsl.declaration.MemberType.INTEGER;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.protocol.aggregation.CardinalityAggregation;
import io.diagon.protocol.aggregation.CardinalityPartial;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges cardinality sketches and estimates their number of distinct values. A small sketch is a list of hashes; a
 * large one has HyperLogLog registers. The estimator of Ertl (New cardinality estimation algorithms for HyperLogLog
 * sketches, 2017) needs no bias table. The engine's estimator is the same, because shards choose their first terms by
 * it.
 */
final class HyperLogLog {
    private static final int DEFAULT_THRESHOLD = 3_000;
    private static final int MAX_THRESHOLD = 40_000;
    private static final Members<CardinalityAggregation.Builder> MEMBERS = Input.KEYS
            .members(CardinalityAggregation.Builder::getSourceBuilder)
            .optional(
                    "precision_threshold",
                    MemberType.json("integer from 0", "100"),
                    (request, value, place) -> request.setPrecisionThreshold(Math.clamp(
                            COUNT.reader().apply(value, place.enter("precisionThreshold")), 0, MAX_THRESHOLD)))
            .withoutEffect("rehash", INTEGER, "Values are always hashed.")
            .withoutEffect("execution_hint", MemberType.text("text", "direct", "ordinals"), Input.OWN_ALGORITHM);

    static final Metric CARDINALITY = Metric.of(
                    "cardinality",
                    "{'field': 'tag'}",
                    MEMBERS,
                    each -> each.getCardinalityBuilder().setPrecisionThreshold(DEFAULT_THRESHOLD))
            .mergedBy((_, shards, merged) ->
                    merged.setCardinality(merge(EncodedPartial.readAll(shards, CardinalityPartial.parser()))))
            .value(Metric.VALUE, (_, result) -> estimate(result.getCardinality()))
            .writtenBy(out -> out.writeCount(Metric.VALUE));

    private HyperLogLog() {}

    static CardinalityPartial merge(List<CardinalityPartial> shards) {
        int precision = 0;
        boolean dense = false;
        for (CardinalityPartial shard : shards) {
            if (shard.getPrecision() != 0) {
                precision = precision == 0 ? shard.getPrecision() : Math.min(precision, shard.getPrecision());
                dense |= !shard.getRegisters().isEmpty();
            }
        }
        if (precision == 0) {
            return CardinalityPartial.getDefaultInstance();
        }
        if (!dense) {
            int maxHashes = 1 << precision >> 3;
            long[] union = union(shards, maxHashes);
            if (union.length <= maxHashes) {
                CardinalityPartial.Builder sparse =
                        CardinalityPartial.newBuilder().setPrecision(precision);
                for (long hash : union) {
                    sparse.addHashes(hash);
                }
                return sparse.build();
            }
        }
        return dense(shards, precision);
    }

    /** Returns the distinct hashes. May stop as soon as it has found more than {@code limit}. */
    private static long[] union(List<CardinalityPartial> shards, int limit) {
        long all = shards.stream().mapToLong(CardinalityPartial::getHashesCount).sum();
        long[] hashes = new long[(int) Math.min(all, 4L * limit)];
        int size = 0;
        for (CardinalityPartial shard : shards) {
            for (int i = 0; i < shard.getHashesCount(); i++) {
                if (size == hashes.length) {
                    size = removeDuplicates(hashes, size);
                    if (size > limit) {
                        return Arrays.copyOf(hashes, size);
                    }
                }
                hashes[size++] = shard.getHashes(i);
            }
        }
        return Arrays.copyOf(hashes, removeDuplicates(hashes, size));
    }

    /** Returns the new size. */
    private static int removeDuplicates(long[] hashes, int size) {
        Arrays.sort(hashes, 0, size);
        int distinct = 0;
        for (int i = 0; i < size; i++) {
            if (i == 0 || hashes[i] != hashes[i - 1]) {
                hashes[distinct++] = hashes[i];
            }
        }
        return distinct;
    }

    private static CardinalityPartial dense(List<CardinalityPartial> shards, int precision) {
        byte[] registers = new byte[1 << precision];
        for (CardinalityPartial shard : shards) {
            for (int i = 0; i < shard.getHashesCount(); i++) {
                addHash(registers, shard.getHashes(i), precision);
            }
            ByteString other = shard.getRegisters();
            if (shard.getPrecision() == precision) {
                addRegisters(ByteBuffer.wrap(registers), other.asReadOnlyByteBuffer());
                continue;
            }
            for (int i = 0; i < other.size(); i++) {
                addRegister(registers, i, other.byteAt(i), shard.getPrecision(), precision);
            }
        }
        return CardinalityPartial.newBuilder()
                .setPrecision(precision)
                .setRegisters(UnsafeByteOperations.unsafeWrap(registers))
                .build();
    }

    /** Takes the maxima of eight registers at once. A rank is below 128, so no byte borrows from its neighbour. */
    private static void addRegisters(ByteBuffer registers, ByteBuffer others) {
        long highBits = 0x8080808080808080L;
        for (int at = 0; at < others.remaining(); at += Long.BYTES) {
            long own = registers.getLong(at);
            long other = others.getLong(others.position() + at);
            long keepsOwn = ((((own | highBits) - other) & highBits) >>> 7) * 0xff;
            registers.putLong(at, (own & keepsOwn) | (other & ~keepsOwn));
        }
    }

    private static void addHash(byte[] registers, long hash, int precision) {
        int index = (int) (hash >>> (Long.SIZE - precision));
        int rank = Math.min(Long.numberOfLeadingZeros(hash << precision), Long.SIZE - precision) + 1;
        registers[index] = (byte) Math.max(registers[index], rank);
    }

    /**
     * Merges a register of a sketch with higher precision. Its additional index bits become the first bits of the rank.
     */
    private static void addRegister(byte[] registers, int index, byte rank, int from, int to) {
        if (rank == 0) {
            return;
        }
        int extra = from - to;
        int low = index & ((1 << extra) - 1);
        int coarse = low == 0 ? extra + rank : extra - (Integer.SIZE - Integer.numberOfLeadingZeros(low)) + 1;
        int target = index >>> extra;
        registers[target] = (byte) Math.max(registers[target], coarse);
    }

    static long estimate(@Nullable CardinalityPartial sketch) {
        if (sketch == null || sketch.getPrecision() == 0) {
            return 0;
        }
        if (sketch.getRegisters().isEmpty()) {
            return sketch.getHashesCount();
        }
        ByteString registers = sketch.getRegisters();
        int ranks = Long.SIZE - sketch.getPrecision();
        int[] counts = new int[ranks + 2];
        for (byte rank : registers.toByteArray()) {
            counts[Math.min(rank, ranks + 1)]++;
        }
        double m = registers.size();
        double z = m * tau(1 - counts[ranks + 1] / m);
        for (int rank = ranks; rank >= 1; rank--) {
            z = 0.5 * (z + counts[rank]);
        }
        z += m * sigma(counts[0] / m);
        double alpha = 1 / (2 * Math.log(2));
        return Math.round(alpha * m * m / z);
    }

    private static double sigma(double x) {
        if (x == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double power = x;
        double weight = 1;
        double sum = x;
        double previous;
        do {
            power *= power;
            previous = sum;
            sum += power * weight;
            weight += weight;
        } while (sum != previous);
        return sum;
    }

    private static double tau(double x) {
        if (x == 0 || x == 1) {
            return 0;
        }
        double root = x;
        double weight = 1;
        double sum = 1 - x;
        double previous;
        do {
            root = Math.sqrt(root);
            previous = sum;
            weight *= 0.5;
            sum -= (1 - root) * (1 - root) * weight;
        } while (sum != previous);
        return sum / 3;
    }
}
