package io.diagon.sql.table;

import com.google.protobuf.ByteString;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.TableColumn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the distinct texts of several columns in ascending order. Those of each column are sorted, so it hashes none.
 */
final class MergedTexts {
    private final Input[] inputs;

    /** By number: an input that has the text in the upper half, and its position there in the lower one. */
    private final long[] places;

    private static final class Input {
        final int id;
        final ByteString texts;
        final ByteBuffer bytes;
        final PackedLongs ends;
        final int[] numbers;

        /** Has the text at {@code position} in its first {@code length} bytes. */
        byte[] current = new byte[0];

        int length;
        int position = -1;

        /** Has the same current text, and is not in the queue itself. */
        @Nullable
        Input follower;

        Input(int id, TableColumn column) {
            this.id = id;
            texts = column.getTexts();
            bytes = texts.asReadOnlyByteBuffer().slice();
            ends = new PackedLongs(column.getTextEnds());
            numbers = new int[column.getTextCount()];
        }

        ByteString text(int index) {
            return texts.substring(ends.start(index), ends.start(index + 1));
        }

        boolean next() {
            if (++position == numbers.length) {
                return false;
            }
            int start = ends.start(position);
            length = ends.start(position + 1) - start;
            current = length > current.length ? new byte[2 * length] : current;
            bytes.get(start, current, 0, length);
            return true;
        }

        int compare(Input other) {
            return Arrays.compareUnsigned(current, 0, length, other.current, 0, other.length);
        }
    }

    MergedTexts(List<TableColumn> columns, MemoryAccount memory) {
        int count = columns.stream().mapToInt(TableColumn::getTextCount).sum();
        memory.add((long) count * (Long.BYTES + Integer.BYTES), "groups");
        places = new long[count];
        inputs = new Input[columns.size()];
        Arrays.setAll(inputs, i -> new Input(i, columns.get(i)));
        PriorityQueue<Input> heads = new PriorityQueue<>(Input::compare);
        Arrays.stream(inputs).filter(Input::next).forEach(heads::add);
        List<Input> least = new ArrayList<>();
        for (int number = 0; !heads.isEmpty(); number++) {
            least.clear();
            do {
                for (Input each = heads.remove(); each != null; each = each.follower) {
                    each.numbers[each.position] = number;
                    least.add(each);
                }
            } while (!heads.isEmpty() && least.getFirst().compare(heads.element()) == 0);
            places[number] = (long) least.getFirst().id << 32 | least.getFirst().position;
            advance(least, heads);
        }
    }

    /** Inputs that had the same text mostly have the same next one. They then share one entry of the queue. */
    private static void advance(List<Input> equal, PriorityQueue<Input> heads) {
        Input last = null;
        for (Input each : equal) {
            each.follower = null;
            if (each.next()) {
                if (last != null && last.compare(each) == 0) {
                    last.follower = each;
                } else {
                    heads.add(each);
                }
                last = each;
            }
        }
    }

    /** The number of each text of one column. */
    int[] numbers(int column) {
        return inputs[column].numbers;
    }

    ByteString text(int number) {
        return inputs[(int) (places[number] >> 32)].text((int) places[number]);
    }
}
