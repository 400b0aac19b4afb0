package io.diagon.sql.spill;

import static io.diagon.sql.spill.SpillFile.BLOCK_BYTES;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A sequence of variable-length numbers in blocks of the spill file. It is written, sealed and then read. */
final class BlockStream {
    private static final String LABEL = "spill buffers";

    private final SpillFile file;
    private final Reservation memory;
    private int[] blocks = new int[1];
    private int blockCount;
    private byte[] tail = new byte[BLOCK_BYTES];
    private int tailLength;

    /** @param memory pays for the buffers; its owner releases it */
    BlockStream(SpillFile file, Reservation memory) {
        this.file = file;
        this.memory = memory;
        memory.add(BLOCK_BYTES, LABEL);
    }

    /** The position of the next number. */
    long position() {
        return (long) blockCount * BLOCK_BYTES + tailLength;
    }

    /** Takes a byte for each seven bits. */
    void write(long number) {
        long rest = number;
        do {
            if (tailLength == BLOCK_BYTES) {
                flush();
            }
            tail[tailLength++] = (byte) (rest >>> 7 == 0 ? rest : rest | 0x80);
            rest >>>= 7;
        } while (rest != 0);
    }

    /** Writes the length and each character, because UTF-8 would lose a surrogate that has no partner. */
    void writeText(String text) {
        write(text.length());
        int done = 0;
        for (int end = Math.min(text.length(), BLOCK_BYTES - tailLength);
                done < end && text.charAt(done) < 0x80;
                done++) {
            tail[tailLength + done] = (byte) text.charAt(done);
        }
        tailLength += done;
        while (done < text.length()) {
            write(text.charAt(done++));
        }
    }

    private void flush() {
        if (blockCount == blocks.length) {
            memory.add((long) Integer.BYTES * blockCount, LABEL);
            blocks = Arrays.copyOf(blocks, 2 * blockCount);
        }
        blocks[blockCount] = file.write(tail);
        blockCount++;
        tailLength = 0;
    }

    void seal() {
        if (tail.length > 0) {
            flush();
            tail = new byte[0];
            memory.release(BLOCK_BYTES);
        }
    }

    void free() {
        while (blockCount > 0) {
            file.free(blocks[--blockCount]);
        }
    }

    final class Reader {
        private final byte[] bytes = new byte[BLOCK_BYTES];
        private int loaded = -1;
        long position;

        Reader() {
            seal();
            memory.add(BLOCK_BYTES, LABEL);
        }

        String readText() {
            int length = (int) read();
            int start = (int) (position - (long) loaded * BLOCK_BYTES);
            if (length <= BLOCK_BYTES - start && isAscii(start, start + length)) {
                position += length;
                return new String(bytes, start, length, StandardCharsets.ISO_8859_1);
            }
            char[] text = new char[length];
            for (int i = 0; i < length; i++) {
                text[i] = (char) read();
            }
            return new String(text);
        }

        private boolean isAscii(int from, int to) {
            int all = 0;
            for (int i = from; i < to; i++) {
                all |= bytes[i];
            }
            return all >= 0;
        }

        long read() {
            long number = 0;
            for (int shift = 0; ; shift += 7) {
                int block = (int) (position >>> SpillFile.BLOCK_BITS);
                if (block != loaded) {
                    file.read(blocks[block], bytes);
                    loaded = block;
                }
                byte next = bytes[(int) position++ & (BLOCK_BYTES - 1)];
                number |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return number;
                }
            }
        }
    }
}
