package io.diagon.settings;

/**
 * A heap limit as a percentage or in bytes.
 *
 * @param percent the percentage of the heap; NaN if the limit is in bytes
 */
public record HeapLimit(double percent, long bytes) {
    static HeapLimit parse(String text, String setting) {
        String value = text.strip();
        if (value.endsWith("%")) {
            float percent = ValueType.decimal(0, 100).parse(value.substring(0, value.length() - 1), setting);
            return new HeapLimit(percent, 0);
        }
        return new HeapLimit(Double.NaN, ValueType.size("0").parse(value, setting));
    }

    /** The limit in bytes for a heap of this size. An absolute limit may exceed the heap. */
    public long of(long heapBytes) {
        return Double.isNaN(percent) ? bytes : (long) (heapBytes / 100.0 * percent);
    }
}
