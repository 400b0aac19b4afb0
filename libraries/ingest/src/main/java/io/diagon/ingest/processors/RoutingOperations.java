package io.diagon.ingest.processors;

import io.diagon.date.DateFormat;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.lucene.util.StringHelper;

/** The processors that route documents with a common property to the same shard. */
final class RoutingOperations {
    private static final Map<String, String> PERIODS =
            Map.of("hour", "uuuu-MM-dd'T'HH", "day", "uuuu-MM-dd", "week", "YYYY-'W'ww", "month", "uuuu-MM");

    private RoutingOperations() {}

    static Operation byAccess(ProcessorOptions options) {
        return route(options, "acl_field", options.text("target_field", Metadata.ROUTING), value -> {
            long[] hash = hash(value);
            byte[] bytes =
                    ByteBuffer.allocate(16).putLong(hash[0]).putLong(hash[1]).array();
            return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        });
    }

    static Operation byHierarchy(ProcessorOptions options) {
        int depth = options.number("anchor_depth", 2);
        String separator = options.text("path_separator", "/");
        if (depth <= 0) {
            throw options.error("anchor_depth", "must be greater than 0");
        }
        if (separator.isEmpty()) {
            throw options.error("path_separator", "cannot be null or empty");
        }
        String split = Pattern.quote(separator);
        return route(options, "path_field", Metadata.ROUTING, value -> {
            String anchor = Arrays.stream(value.trim().split(split))
                    .filter(element -> !element.isEmpty())
                    .limit(depth)
                    .collect(Collectors.joining(separator));
            return positiveHash(anchor.isEmpty() ? "_root" : anchor);
        });
    }

    static Operation byTime(ProcessorOptions options) {
        String granularity = options.text("granularity");
        String period = PERIODS.get(granularity.toLowerCase(Locale.ROOT));
        if (period == null) {
            throw options.error(
                    "granularity",
                    "Invalid granularity: " + granularity + ". Supported values are: hour, day, week, month");
        }
        DateFormat writer = DateFormat.of(period);
        DateReader reader =
                new DateReader(options.text("format", "strict_date_optional_time"), ZoneOffset.UTC, Locale.ROOT);
        boolean hashes = options.flag("hash_bucket", false);
        return route(options, "timestamp_field", Metadata.ROUTING, value -> {
            // The period is that of the document's own time zone.
            String bucket = writer.format(DateReader.inOwnZone(value, reader.read(value)));
            return hashes ? positiveHash(bucket) : bucket;
        });
    }

    private static long[] hash(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return StringHelper.murmurhash3_x64_128(bytes, 0, bytes.length, 0);
    }

    private static String positiveHash(String text) {
        long hash = hash(text)[0];
        return Long.toString(hash == Long.MIN_VALUE ? 0 : Math.abs(hash));
    }

    private static Operation route(
            ProcessorOptions options, String option, String target, UnaryOperator<String> routing) {
        Field field = Field.of(options.text(option), options.flag("ignore_missing", false));
        boolean overrides = options.flag("override_existing", true);
        FieldPath path = FieldPath.parse(target);
        return document -> {
            if (overrides || !document.hasValue(path)) {
                Object value = field.find(document);
                if (value != null) {
                    document.set(path, routing.apply(value.toString()));
                } else if (!field.ignoresMissing()) {
                    throw SearchException.invalid("field [" + field.name() + "] doesn't exist");
                }
            }
        };
    }
}
