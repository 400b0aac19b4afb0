package io.diagon.engine.memory;

import static io.diagon.error.SearchException.invalid;

import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.function.Predicate;
import org.apache.lucene.document.InetAddressPoint;
import org.apache.lucene.util.BytesRef;

/** Converts values of requests and documents to doc values: longs, doubles or {@code BytesRef}s. */
final class FieldValues {
    private FieldValues() {}

    /** Returns a string, boolean, long, double or big integer. */
    static Object plain(Value value) {
        return switch (value.getKindCase()) {
            case STRING_VALUE -> value.getStringValue();
            case LONG_VALUE -> value.getLongValue();
            case DOUBLE_VALUE -> value.getDoubleValue();
            case BOOL_VALUE -> value.getBoolValue();
            case UNSIGNED_LONG_VALUE -> new BigInteger(Long.toUnsignedString(value.getUnsignedLongValue()));
            case KIND_NOT_SET -> throw new SearchException(ErrorCode.PARSING, "value is missing");
        };
    }

    static BigDecimal number(Object plain) {
        try {
            return new BigDecimal(plain.toString().strip());
        } catch (NumberFormatException e) {
            throw new SearchException(ErrorCode.NUMBER_FORMAT, "For input string: \"" + plain + "\"", e);
        }
    }

    static Comparable<?> docValue(Field field, Object plain) {
        return switch (field.type()) {
            case TEXT, KEYWORD -> new BytesRef(plain.toString());
            case IP -> ip(plain.toString());
            case BOOLEAN -> bool(plain.toString());
            case DATE -> date(field, plain);
            case DOUBLE -> finite(field, plain, number(plain).doubleValue());
            case FLOAT -> finite(field, plain, number(plain).floatValue());
            default -> whole(field.type(), number(plain));
        };
    }

    private static long bool(String text) {
        return switch (text) {
            case "true" -> 1;
            case "false", "" -> 0;
            default -> throw invalid("Can't parse boolean value [" + text + "], expected [true] or [false]");
        };
    }

    private static long date(Field field, Object plain) {
        String text = plain instanceof Double number ? new BigDecimal(number).toPlainString() : plain.toString();
        Instant time = field.dateFormat().parse(text, ZoneOffset.UTC, false);
        if (time == null) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "failed to parse date field [" + text + "] with format ["
                            + field.format().getPattern() + "]");
        }
        return time.toEpochMilli();
    }

    private static double finite(Field field, Object plain, double value) {
        if (Double.isInfinite(value)) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "[" + field.typeName() + "] supports only finite values, but got [" + plain + "]");
        }
        return value;
    }

    /** Cuts off a fraction. */
    private static long whole(FieldType type, BigDecimal number) {
        int bits =
                switch (type) {
                    case INTEGER -> Integer.SIZE;
                    case SHORT -> Short.SIZE;
                    case BYTE -> Byte.SIZE;
                    default -> Long.SIZE;
                };
        // An exponent may stand for millions of digits: they are not written out.
        boolean tooLong = number.precision() - (long) number.scale() > 19;
        if (tooLong || number.toBigInteger().bitLength() >= bits) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "Value [" + number + "] is out of range for " + (type == FieldType.INTEGER ? "an " : "a ")
                            + FieldTypes.name(type));
        }
        return number.longValue();
    }

    /** Returns 16 bytes; IPv4 is mapped into IPv6. */
    static BytesRef ip(String text) {
        try {
            return new BytesRef(InetAddressPoint.encode(InetAddress.ofLiteral(text)));
        } catch (IllegalArgumentException e) {
            throw invalid("'" + text + "' is not an IP string literal.", e);
        }
    }

    /** @param cidr an address and the length of its prefix: {@code 10.0.0.0/8} */
    static Predicate<Comparable<?>> network(String cidr) {
        int slash = cidr.indexOf('/');
        boolean ipv4 = cidr.indexOf(':') < 0;
        BytesRef address = ip(cidr.substring(0, slash));
        String length = cidr.substring(slash + 1);
        int bits = length.matches("[0-9]{1,3}") ? Integer.parseInt(length) : Integer.MAX_VALUE;
        if (bits > (ipv4 ? 32 : 128)) {
            throw invalid("'" + cidr + "' is not an IP string literal.");
        }
        int rest = (ipv4 ? 32 : 128) - bits;
        BigInteger prefix = new BigInteger(1, address.bytes).shiftRight(rest);
        return value ->
                new BigInteger(1, ((BytesRef) value).bytes).shiftRight(rest).equals(prefix);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static int compare(Comparable<?> left, Comparable<?> right) {
        return ((Comparable) left).compareTo(right);
    }

    static double asDouble(Comparable<?> value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        throw invalid("a number is needed, but the field has strings");
    }
}
