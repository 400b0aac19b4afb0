package io.diagon.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.protocol.aggregation.Longs;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableColumn;
import io.diagon.sql.value.Type;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares merges of random tables with sorted maps and sets. */
class GroupPageTest {
    private static final Encoding LONGS = new Encoding(Type.LONG, Encoding.Form.PLAIN, 1);

    private final Random random = new Random(1);

    private static Longs pack(LongStream numbers) {
        long[] all = numbers.toArray();
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * (all.length + 1)).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asLongBuffer().put(all);
        return Longs.newBuilder()
                .setWidth(Long.BYTES)
                .setData(ByteString.copyFrom(bytes))
                .build();
    }

    private static TableColumn.Builder column(Stream<Long> cells) {
        List<Long> all = cells.toList();
        return TableColumn.newBuilder()
                .setValues(pack(all.stream().mapToLong(cell -> cell == null ? 7 : cell)))
                .setNulls(pack(all.stream().mapToLong(cell -> cell == null ? 1 : 0)));
    }

    private static GroupPage page(Stream<Table.Builder> tables, int keys, boolean isSorted) {
        TableAggregation.Builder request = TableAggregation.newBuilder().setIsSorted(isSorted);
        while (request.getKeysCount() < keys) {
            request.addKeysBuilder();
        }
        return new GroupPage(
                tables.map(table -> ShardTables.newBuilder().addTables(table).build())
                        .toList(),
                request,
                (_, _) -> {});
    }

    private static Counts counts(GroupBatch batch, int column) {
        Counts counts = new Counts();
        counts.grow(batch.size(), batch.memory());
        counts.merge(batch, column, batch.groupOfEachRow(), batch.memory());
        return counts;
    }

    @Test
    void equalKeysOfAnyWidthAreOneGroup() {
        for (int round = 0; round < 64; round++) {
            Long[] keys = new Long[round == 0 ? 200 : 9];
            int shift = round;
            Arrays.setAll(keys, i -> i == 0 && shift % 2 == 0 ? null : random.nextLong() >> shift);
            Map<Long[], Long> expected = new TreeMap<>(Arrays::compare);
            List<Table.Builder> tables = new ArrayList<>();
            while (tables.size() < 3) {
                Map<Long[], Long> own = new TreeMap<>(Arrays::compare);
                for (int rows = round == 0 ? 8000 : random.nextInt(30); rows > 0; rows--) {
                    Long[] key = {keys[random.nextInt(keys.length)], keys[random.nextInt(keys.length)]};
                    own.merge(key, 1L, Long::sum);
                    expected.merge(key, 1L, Long::sum);
                }
                tables.add(Table.newBuilder()
                        .setRows(own.size())
                        .addColumns(column(own.keySet().stream().map(key -> key[0])))
                        .addColumns(column(own.keySet().stream().map(key -> key[1])))
                        .addColumns(column(own.values().stream())));
            }
            List<Object> cells = new ArrayList<>();
            page(tables.stream(), 2, true).forEachBatch(batch -> {
                List<GroupColumn> columns = List.of(batch.key(0, LONGS), batch.key(1, LONGS), counts(batch, 2));
                for (int group = 0; group < batch.size(); group++) {
                    cells.addAll(Arrays.asList(GroupColumn.row(columns, group)));
                }
                return true;
            });
            assertThat(cells)
                    .isEqualTo(expected.entrySet().stream()
                            .flatMap(row -> Stream.of(row.getKey()[0], row.getKey()[1], row.getValue()))
                            .toList());
        }
    }

    /** A list of hashes may have a value twice. */
    @Test
    void aValueOfSeveralListsCountsOnce() {
        for (boolean isSorted : List.of(true, false)) {
            List<long[]> lists = Stream.of(30_000, 0, 9, 12_000, 20_000)
                    .map(size -> random.longs(size, -size - 1, size))
                    .map(list -> LongStream.concat(list, LongStream.of(Long.MAX_VALUE, Long.MIN_VALUE)))
                    .map(list -> (isSorted ? list.sorted() : list).toArray())
                    .toList();
            Stream<Table.Builder> tables = lists.stream()
                    .map(list -> Table.newBuilder()
                            .setRows(1)
                            .addColumns(TableColumn.newBuilder()
                                    .setValues(pack(LongStream.of(list)))
                                    .setEnds(pack(LongStream.of(list.length)))));
            assertThat(counts(page(tables, 0, isSorted).whole(), 0).get(0))
                    .isEqualTo(lists.stream()
                            .flatMapToLong(LongStream::of)
                            .distinct()
                            .count());
        }
    }
}
