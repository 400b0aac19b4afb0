package io.diagon.sql.function;

import io.diagon.error.SearchException;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.HexFormat;
import org.opensearch.common.collect.Tuple;
import org.opensearch.common.network.InetAddresses;

/** Functions of IP addresses, which are texts. */
final class Addresses {
    private static final String IPV4_PREFIX = "00000000000000000000ffff";

    private Addresses() {}

    static void define(Functions.Chapter table) {
        table.function("ip(text)", Type.KEYWORD)
                .example("ip('0:0:0:0:0:0:0:1')", "::1")
                .body(checked(call -> Buckets.each(call, value -> InetAddresses.toAddrString(address(value)))));
        // These texts have the order of the addresses.
        table.function("key of ip(address)", Type.KEYWORD)
                .body(checked(call -> Buckets.each(call, value -> key(address(value)))));
        table.function("ip of key(key)", Type.KEYWORD)
                .body(checked(
                        call -> InetAddresses.toAddrString(address(call.text(0).replaceAll("(....)(?!$)", "$1:")))));
        table.function("cidrmatch(address, network)", Type.BOOLEAN)
                .example("cidrmatch('10.1.2.3', '10.0.0.0/8')", "true")
                .body(checked(call -> {
                    Tuple<InetAddress, Integer> network = InetAddresses.parseCidr(call.text(1));
                    BigInteger first = new BigInteger(key(network.v1()), 16);
                    int hostBits = Byte.SIZE * network.v1().getAddress().length - network.v2();
                    return Conditions.any(
                            call,
                            value -> new BigInteger(key(address(value)), 16)
                                            .xor(first)
                                            .bitLength()
                                    <= hostBits);
                }));
    }

    private static Scalar.Body checked(Scalar.Body body) {
        return call -> {
            try {
                return body.apply(call);
            } catch (IllegalArgumentException malformed) {
                throw SearchException.invalid(String.valueOf(malformed.getMessage()));
            }
        };
    }

    private static InetAddress address(Object value) {
        return InetAddresses.forString(Values.toText(value));
    }

    private static String key(InetAddress address) {
        return (address.getAddress().length == Integer.BYTES ? IPV4_PREFIX : "")
                + HexFormat.of().formatHex(address.getAddress());
    }
}
