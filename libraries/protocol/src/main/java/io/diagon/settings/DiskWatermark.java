package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;

/**
 * A disk watermark: the used part of the disk as a percentage or ratio ({@code 85%}, {@code 0.85}), or the free space
 * ({@code 500mb}).
 *
 * @param percent maximum used percentage; 100 if the watermark is a size
 * @param freeBytes minimum free bytes; 0 if the watermark is a percentage
 */
public record DiskWatermark(String text, boolean isPercentage, double percent, long freeBytes) {
    static DiskWatermark parse(String text, String setting) {
        double percent = percent(text.strip());
        return percent >= 0 && percent <= 100
                ? new DiskWatermark(text, true, percent, 0)
                : new DiskWatermark(text, false, 100, ByteSizeValues.parse(text, setting));
    }

    /** The bytes that a disk must free to get back to this watermark; not positive if it is below. */
    public long excessBytes(long diskBytes, long unusedBytes) {
        return Math.max(freeBytes, (long) Math.ceil(diskBytes * (100 - percent) / 100)) - unusedBytes;
    }

    /** NaN if the text is neither a percentage nor a ratio. */
    private static double percent(String text) {
        try {
            if (text.endsWith("%")) {
                return Double.parseDouble(text.substring(0, text.length() - 1));
            }
            return text.matches("[0-9]*\\.[0-9]+") ? 100 * Double.parseDouble(text) : Double.NaN;
        } catch (NumberFormatException malformed) {
            return Double.NaN;
        }
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if a disk could exceed a higher watermark before a lower one */
    static void requireAscending(DiskWatermark low, DiskWatermark high, DiskWatermark flood) {
        if (low.isPercentage != high.isPercentage || high.isPercentage != flood.isPercentage) {
            throw invalid("unable to consistently parse [" + ClusterSettings.DISK_LOW.name() + "=" + low.text + "], ["
                    + ClusterSettings.DISK_HIGH.name() + "=" + high.text + "], and ["
                    + ClusterSettings.DISK_FLOOD.name() + "=" + flood.text + "] as percentage or bytes");
        }
        require(low, high, "low disk watermark [%s] %s than high disk watermark [%s]");
        require(high, flood, "high disk watermark [%s] %s than flood stage disk watermark [%s]");
    }

    private static void require(DiskWatermark earlier, DiskWatermark later, String message) {
        if (earlier.percent > later.percent || earlier.freeBytes < later.freeBytes) {
            throw invalid(message.formatted(earlier.text, earlier.isPercentage ? "more" : "less", later.text));
        }
    }
}
