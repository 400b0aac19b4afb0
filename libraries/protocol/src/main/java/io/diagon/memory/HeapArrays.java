package io.diagon.memory;

/** Computes how much heap an array takes. */
public final class HeapArrays {
    /**
     * The region size of the G1 collector in heaps of up to 4 GB. An array of half a region or more occupies whole
     * regions.
     */
    private static final long REGION_BYTES = 1 << 20;

    private static final long HEADER_BYTES = 16;

    private HeapArrays() {}

    /** The heap of a byte array, with its header. From half a G1 region on, it rounds up to whole regions. */
    public static long bytes(long length) {
        long bytes = length + HEADER_BYTES;
        return isHumongous(length) ? Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES : bytes;
    }

    /** Whether an array of this length takes whole regions, so that its parts would take less heap. */
    public static boolean isHumongous(long length) {
        return length + HEADER_BYTES >= REGION_BYTES / 2;
    }

    /**
     * The buffers that a parser needs for a moment, if the JSON is one long text: two bytes for each character, and a
     * copy. Those of shorter JSON count as 0, because the heap beyond the breaker's limit has room for them.
     */
    public static long parserBytes(long jsonBytes) {
        return jsonBytes < 4 << 20 ? 0 : 3 * jsonBytes;
    }
}
