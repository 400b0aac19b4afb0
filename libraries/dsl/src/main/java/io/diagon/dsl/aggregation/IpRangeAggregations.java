package io.diagon.dsl.aggregation;

import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.common.ValueFormat;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.document.InetAddressPoint;
import org.jspecify.annotations.Nullable;

/** {@code ip_range}. Addresses are numbers of 128 bits; those of IPv4 are mapped into IPv6. */
final class IpRangeAggregations {
    private static final int BITS = 128;
    private static final int IPV4_BITS = 32;
    private static final BigInteger LAST = BigInteger.ONE.shiftLeft(BITS).subtract(BigInteger.ONE);

    static final AggregationType IP_RANGE = AggregationType.of(
            "ip_range",
            "{'field': 'address', 'ranges': [{'mask': '10.0.0.8/29'}, {'to': '10.0.0.5'}]}",
            RangeAggregations.members(Input.ADDRESSES).then((request, body, _) -> readRanges(request, body)),
            each -> each.getRangeBuilder().setIp(true));

    private IpRangeAggregations() {}

    /** @param from null: no lower bound */
    private record Range(
            String key, @Nullable BigInteger from, @Nullable BigInteger to) {}

    private static void readRanges(RangeAggregation.Builder request, Json body) {
        List<Range> ranges = new ArrayList<>();
        body.required("ranges").asList().forEach(range -> ranges.add(parse(range)));
        ranges.sort(Comparator.comparing(Range::from, Comparator.nullsFirst(Comparator.naturalOrder()))
                .thenComparing(Range::to, Comparator.nullsLast(Comparator.naturalOrder())));
        for (Range range : ranges) {
            String from = text(range.from);
            String to = text(range.to);
            String key =
                    range.key.isEmpty() ? (from.isEmpty() ? "*" : from) + '-' + (to.isEmpty() ? "*" : to) : range.key;
            request.addRangesBuilder().setKey(key).setFromDate(from).setToDate(to);
        }
    }

    private static Range parse(Json range) {
        Json mask = range.members().get("mask");

        range.members().keySet().forEach(parameter -> {
            if (!List.of("key", "from", "to", "mask").contains(parameter)) {
                throw range.malformed("Unexpected ip range parameter: [" + parameter + "]");
            }
        });
        if (mask != null && !mask.isNull()) {
            return network(mask, range.textOr("key", mask.asText()));
        }
        return new Range(range.textOr("key", ""), bound(range, "from"), bound(range, "to"));
    }

    private static Range network(Json mask, String key) {
        String[] parts = mask.asText().split("/", -1);
        if (parts.length != 2) {
            throw mask.invalid("Expected [ip/prefix] but was [" + mask.asText() + "]");
        }
        BigInteger address = address(parts[0], mask);
        int bits = parts[0].contains(":") ? BITS : IPV4_BITS;
        int prefix = prefix(parts[1], bits, mask);
        BigInteger size = BigInteger.ONE.shiftLeft(bits - prefix);
        BigInteger from = address.subtract(address.mod(size));
        BigInteger to = from.add(size);
        return new Range(key, from.signum() == 0 ? null : from, to.compareTo(LAST) > 0 ? null : to);
    }

    private static int prefix(String text, int bits, Json mask) {
        int prefix = text.matches("\\d{1,3}") ? Integer.parseInt(text) : -1;
        if (prefix < 0 || prefix > bits) {
            throw mask.invalid("Illegal prefix length [" + text + "] in [" + mask.asText()
                    + "]. Must be 0-32 for IPv4 ranges, 0-128 for IPv6 ranges");
        }
        return prefix;
    }

    private static @Nullable BigInteger bound(Json range, String name) {
        return range.find(name).map(value -> address(value.asText(), value)).orElse(null);
    }

    private static BigInteger address(String text, Json at) {
        try {
            String withoutZone = text.contains(":") ? text.replaceFirst("%.+", "") : text;
            return new BigInteger(1, InetAddressPoint.encode(InetAddress.ofLiteral(withoutZone)));
        } catch (IllegalArgumentException invalid) {
            throw at.invalid("'" + text + "' is not an IP string literal.");
        }
    }

    private static String text(@Nullable BigInteger address) {
        if (address == null) {
            return "";
        }
        byte[] bytes = new byte[BITS / Byte.SIZE];
        for (int i = 0; i < bytes.length; i++) {
            bytes[bytes.length - 1 - i] = address.shiftRight(i * Byte.SIZE).byteValue();
        }
        return new ValueFormatter(
                        ValueFormat.newBuilder().setKind(ValueFormat.Kind.IP).build())
                .text(bytes);
    }
}
