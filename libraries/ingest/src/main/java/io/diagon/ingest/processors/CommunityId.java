package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code community_id} processor: a hash that both directions of a network connection have in common. */
final class CommunityId implements Operation {
    private static final int ICMP = 1;
    private static final int ICMP_V6 = 58;
    private static final Map<String, Integer> PROTOCOLS =
            Map.of("ICMP", ICMP, "TCP", 6, "UDP", 17, "ICMP_V6", ICMP_V6, "IPV6-ICMP", ICMP_V6, "SCTP", 132);

    /** The types of ICMP messages that answer each other. */
    private static final Map<Integer, Integer> REPLIES = bothWays(Map.of(0, 8, 9, 10, 13, 14, 15, 16, 17, 18));

    private static final Map<Integer, Integer> V6_REPLIES =
            bothWays(Map.of(128, 129, 130, 131, 133, 134, 135, 136, 139, 140, 144, 145));

    private final @Nullable Field sourceAddress;
    private final @Nullable Field sourcePort;
    private final @Nullable Field targetAddress;
    private final @Nullable Field targetPort;
    private final @Nullable Field protocolNumber;
    private final @Nullable Field protocolName;
    private final @Nullable Field icmpType;
    private final @Nullable Field icmpCode;
    private final int seed;
    private final FieldPath target;
    private final boolean ignoresMissing;

    CommunityId(ProcessorOptions options) {
        sourceAddress = field(options.text("source_ip_field"));
        sourcePort = field(options.text("source_port_field", ""));
        targetAddress = field(options.text("destination_ip_field"));
        targetPort = field(options.text("destination_port_field", ""));
        protocolNumber = field(options.text("iana_protocol_number_field", ""));
        protocolName = field(options.text("protocol_field", ""));
        icmpType = field(options.text("icmp_type_field", ""));
        icmpCode = field(options.text("icmp_code_field", ""));
        seed = options.number("seed", 0);
        if (seed < 0 || seed > 0xFFFF) {
            throw options.error("seed", "seed must be between 0 and 65535");
        }
        target = FieldPath.parse(options.text("target_field", "community_id"));
        ignoresMissing = options.flag("ignore_missing", false);
    }

    private static Map<Integer, Integer> bothWays(Map<Integer, Integer> pairs) {
        Map<Integer, Integer> both = new HashMap<>(pairs);
        pairs.forEach((one, other) -> both.put(other, one));
        return Map.copyOf(both);
    }

    private static @Nullable Field field(String name) {
        return name.isEmpty() ? null : Field.of(name, true);
    }

    @Override
    public void apply(IngestDocument document) {
        Integer protocol = protocol(document);
        byte[] from = protocol == null ? null : address(sourceAddress, document);
        byte[] to = from == null ? null : address(targetAddress, document);
        if (protocol == null || from == null || to == null) {
            return;
        }
        if (from.length != to.length) {
            throw invalid("source ip and destination ip must have same format");
        }
        boolean isIcmp = protocol == ICMP || protocol == ICMP_V6;
        Integer first = isIcmp ? number(icmpType, "icmp message type", 0xFF, document) : port(sourcePort, document);
        Integer reply = first == null || !isIcmp ? null : (protocol == ICMP ? REPLIES : V6_REPLIES).get(first);
        Integer second = reply != null
                ? reply
                : isIcmp ? number(icmpCode, "icmp message code", 0xFF, document) : port(targetPort, document);
        if (first == null || second == null) {
            return;
        }
        int order = Arrays.compareUnsigned(from, to);
        boolean isOrdered = order < 0 || (order == 0 && first < second);
        boolean isOneWay = isIcmp && reply == null;
        String hash = isOrdered || isOneWay
                ? hash(protocol, from, to, first, second)
                : hash(protocol, to, from, second, first);
        document.set(target, hash);
    }

    private String hash(int protocol, byte[] from, byte[] to, int first, int second) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * from.length + 8)
                .putShort((short) seed)
                .put(from)
                .put(to)
                .put((byte) protocol)
                .put((byte) 0)
                .putShort((short) first)
                .putShort((short) second);
        return "1:" + Fingerprint.hash("SHA-1", bytes.array());
    }

    private @Nullable Integer protocol(IngestDocument document) {
        Integer number = protocolNumber == null ? null : protocolNumber.integer(document);
        if (number != null) {
            if (!PROTOCOLS.containsValue(number)) {
                throw invalid("unsupported iana protocol number [" + number + "]");
            }
            return number;
        }
        String name = protocolName == null ? null : protocolName.text(document);
        if (name == null) {
            requireIgnored("cannot resolve protocol by neither iana protocol number field [" + name(protocolNumber)
                    + "] nor protocol name field [" + name(protocolName) + "]");
            return null;
        }
        Integer named = PROTOCOLS.get(name.toUpperCase(Locale.ROOT));
        if (named == null) {
            throw invalid("unsupported protocol [" + name + "]");
        }
        return named;
    }

    private static @Nullable String name(@Nullable Field field) {
        return field == null ? null : field.name();
    }

    private void requireIgnored(String reason) {
        if (!ignoresMissing) {
            throw invalid(reason);
        }
    }

    private byte @Nullable [] address(@Nullable Field field, IngestDocument document) {
        if (field == null) {
            requireIgnored("both source ip field path and destination ip field path cannot be null nor empty");
            return null;
        }
        String text = field.text(document);
        if (text == null || text.isEmpty()) {
            requireIgnored("ip address in the field [" + field.name() + "] is null or empty");
            return null;
        }
        byte[] address = NetUtil.createByteArrayFromIpAddressString(text);
        if (address == null) {
            throw invalid(
                    "ip address [" + text + "] in the field [" + field.name() + "] is not a valid ipv4/ipv6 address");
        }
        return address;
    }

    private @Nullable Integer port(@Nullable Field field, IngestDocument document) {
        return number(field, "port", 0xFFFF, document);
    }

    private @Nullable Integer number(@Nullable Field field, String noun, int max, IngestDocument document) {
        if (field == null) {
            requireIgnored(noun + " field path cannot be null nor empty");
            return null;
        }
        Integer value = field.integer(document);
        if (value == null) {
            requireIgnored(noun + " in the field [" + field.name() + "] cannot be null");
            return null;
        }
        if (value < 0 || value > max) {
            throw invalid(noun + " must be between 0 and " + max + ", but in the field [" + field.name() + "] is ["
                    + value + "]");
        }
        return value;
    }
}
