package io.diagon.script.painless;

import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.ValueSize;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the cost of a call into Java's library before it is made, because the sandbox can not stop it later. Most
 * calls cost as much as the size of their arguments. This class knows the others by name, since the receiver of a call
 * may have any type. Compiled scripts call its public methods.
 */
public final class LibraryCalls {
    private static final int MAX_DIGITS = 2000;
    private static final int MAX_DELIMITER = 32;
    private static final long MAX_COMPARISONS = 1_000_000_000;
    private static final int ELEMENT_BYTES = 8;
    private static final int CALL_COST = 20;
    /** The heap of a letter of a pattern that is compiled and written, or of a character that is decomposed. */
    private static final int PATTERN_BYTES = 64;

    private static final Pattern FORMAT = Pattern.compile("%(?:\\d++\\$)?[-#+ 0,(<]*+(\\d*+)\\.?(\\d*+)");

    /** These visit all that their receiver contains, even if the arguments are scalars. */
    private static final Set<String> VISITING =
            Set.of("toString", "hashCode", "join", "groupBy", "collect", "findResults");
    /** These visit only their arguments. */
    private static final Set<String> INSERTING = Set.of(
            "add",
            "addAll",
            "append",
            "set",
            "push",
            "offer",
            "putAll",
            "putIfAbsent",
            "compute",
            "computeIfAbsent",
            "computeIfPresent",
            "merge");

    private static final Set<String> STREAMING = Set.of(
            "stream",
            "of",
            "range",
            "rangeClosed",
            "ints",
            "longs",
            "doubles",
            "chars",
            "codePoints",
            "splitAsStream",
            "build",
            "map",
            "mapToObj",
            "sorted",
            "flatMap");
    private static final Set<String> COMPOSING = Set.of("andThen", "compose", "and", "or", "thenComparing");
    /** Scripts can also call these by an assignment, such as {@code text.length = 1000}. */
    static final Set<String> AMPLIFYING_SETTERS = Set.of(
            "setLength",
            "setMinimumIntegerDigits",
            "setMinimumFractionDigits",
            "setScale",
            "setBit",
            "setCurrencySymbol",
            "setInternationalCurrencySymbol");

    private LibraryCalls() {}

    static boolean returnsLazyResult(String name) {
        return STREAMING.contains(name) || COMPOSING.contains(name);
    }

    /** A key of a map, or an operand of {@code +} or {@code ==}. */
    public static void operand(@Nullable Object value) {
        if (value != null && !(value instanceof Number)) {
            Sandbox.expect(ValueSize.of(value));
        }
    }

    /** A value in a stream, or the result of a lambda. A collector may join all texts at its end. */
    public static void element(@Nullable Object value) {
        Sandbox.count(CALL_COST);
        if (value instanceof CharSequence text) {
            Sandbox.reserve((long) text.length() + MAX_DELIMITER);
        } else {
            Sandbox.expect(size(value));
        }
    }

    /** A part of a concatenation. Returns its estimated bytes. */
    public static long text(@Nullable Object value) {
        return value instanceof Number || value instanceof String ? size(value) : ValueSize.ofText(value);
    }

    /** A collector passes the results of its function on. If that is a reference, nothing else would see them. */
    public static Function<Object, @Nullable Object> withResults(Function<Object, @Nullable Object> function) {
        return argument -> {
            Object result = function.apply(argument);
            element(result);
            return result;
        };
    }

    /** @param receiver null for constructors and static methods */
    public static void before(String name, @Nullable Object receiver, @Nullable Object[] arguments) {
        if (arguments.length == 0 && isSmall(receiver)) {
            Sandbox.expect(CALL_COST);
        } else {
            estimate(name, receiver, arguments);
        }
    }

    /** The usual values of fields, whose size is fixed. */
    private static boolean isSmall(@Nullable Object value) {
        return value instanceof ZonedDateTime
                || value instanceof Instant
                || value instanceof Long
                || value instanceof Double
                || value instanceof Integer;
    }

    private static void estimate(String name, @Nullable Object receiver, @Nullable Object[] arguments) {
        long bytes = 0;
        boolean areScalars = true;
        for (Object argument : arguments) {
            bytes += size(argument);
            areScalars &= argument instanceof String || argument instanceof Number;
        }
        // A builder keeps its arguments, and its formatter writes them all in one call.
        if (receiver instanceof DateTimeFormatterBuilder) {
            long formats = Arrays.stream(arguments)
                    .filter(DateTimeFormatter.class::isInstance)
                    .mapToLong(format -> String.valueOf(format).length())
                    .sum();
            Sandbox.reserve(
                    (bytes + formats) * PATTERN_BYTES + (long) (name.equals("padNext") ? greatestInt(arguments) : 0));
        }
        boolean isShallow = areScalars && !VISITING.contains(name);
        long own =
                switch (receiver) {
                    case Collection<?> _, Map<?, ?> _, BitSet _ when INSERTING.contains(name) -> 0;
                    case Collection<?> elements when isShallow -> elements.size();
                    case Map<?, ?> map when isShallow -> map.size();
                    case null, default -> size(receiver);
                };
        Sandbox.expect(own
                + bytes
                + (long) Math.min(extraBytes(name, receiver, arguments, own, bytes), Sandbox.MAX_BYTES + 1.0));
    }

    private static double extraBytes(
            String name, @Nullable Object receiver, @Nullable Object[] arguments, long own, long bytes) {
        if (receiver instanceof BigInteger || receiver instanceof BigDecimal) {
            checkDigits(greatestInt(arguments) * (name.equals("pow") ? ValueSize.digits((Number) receiver) : 1));
        } else if (receiver instanceof BitSet) {
            return greatestInt(arguments) / Byte.SIZE;
        }
        switch (name) {
            case "new BigInteger", "new BigDecimal" -> {
                checkDigits((double) bytes);
                if (name.equals("new BigDecimal") && arguments.length > 0 && arguments[0] instanceof String text) {
                    checkDigits((double) ValueSize.digits(new BigDecimal(text))); // the exponent counts too
                }
            }
            case "new MathContext", "setMinimumIntegerDigits", "setMinimumFractionDigits", "padNext" ->
                checkDigits(receiver instanceof Map ? 0 : greatestInt(arguments));
            case "joining", "new StringJoiner" -> checkRepeated(arguments.length == 0 ? 0 : size(arguments[0]));
            case "getMimeEncoder" ->
                checkRepeated(arguments.length == 2 && arguments[1] instanceof byte[] separator ? separator.length : 0);
            case "setCurrencySymbol", "setInternationalCurrencySymbol" ->
                checkRepeated(receiver instanceof Map ? 0 : bytes);

            case "contains", "indexOf", "lastIndexOf", "replace", "splitOnToken" ->
                checkComparisons(
                        receiver instanceof CharSequence && arguments.length > 0 ? own * size(arguments[0]) : 0);
            case "containsAll", "removeAll", "retainAll" ->
                checkComparisons(own / ELEMENT_BYTES * (bytes / ELEMENT_BYTES) / 4);
            case "disjoint", "indexOfSubList", "lastIndexOfSubList", "new StringTokenizer" ->
                checkComparisons(arguments.length < 2 ? 0 : size(arguments[0]) * size(arguments[1]) / ELEMENT_BYTES);
            default -> {}
        }
        return switch (name) {
            case "new[]" ->
                Arrays.stream(arguments)
                        .mapToDouble(length -> Math.max(0, intOf(length)) + 2)
                        .reduce(ELEMENT_BYTES, (one, other) -> one * other);
            case "new BitSet", "setLength" -> receiver instanceof Map ? 0 : greatestInt(arguments);
            case "ofPattern",
                    "new SimpleDateFormat",
                    "new DecimalFormat",
                    "applyPattern",
                    "applyLocalizedPattern",
                    "normalize" -> (double) bytes * PATTERN_BYTES;
            case "nCopies" -> arguments.length == 0 ? 0 : Math.max(0, intOf(arguments[0])) * ELEMENT_BYTES;
            case "join" ->
                arguments.length == 0
                        ? 0
                        : (double) size(arguments[0])
                                * ((receiver == null ? arguments[arguments.length - 1] : receiver)
                                                instanceof Collection<?> all
                                        ? all.size()
                                        : 1);
            case "format" -> receiver == null ? formatted(arguments, bytes) : 0;
            case "replace" ->
                receiver instanceof String text && arguments.length == 2 && arguments[0] instanceof CharSequence part
                        ? occurrences(text, part.toString()) * (double) size(arguments[1])
                        : 0;
            case "replaceAll", "replaceFirst" ->
                receiver instanceof Matcher matcher ? (double) matcher.reset().regionEnd() * (double) bytes : 0;
            default -> 0;
        };
    }

    private static double occurrences(String text, String part) {
        int count = 0;
        for (int at = text.indexOf(part);
                at >= 0 && count <= text.length();
                at = text.indexOf(part, at + part.length())) {
            count++;
        }
        return count;
    }

    /** Each specifier may write all arguments, and has a width and a precision. */
    private static double formatted(@Nullable Object[] arguments, long bytes) {
        return Arrays.stream(arguments)
                .filter(String.class::isInstance)
                .flatMap(format -> FORMAT.matcher(String.valueOf(format)).results())
                .mapToDouble(specifier -> (double) bytes
                        + Double.parseDouble("0" + specifier.group(1))
                        + Double.parseDouble("0" + specifier.group(2)))
                .sum();
    }

    /** Streams and composed functions work later, and may never call the script. Returns one that reports each step. */
    public static @Nullable Object metered(@Nullable Object result) {
        return switch (result) {
            case null -> null;
            case Stream<?> stream -> stream.filter(LibraryCalls::step);
            case IntStream stream -> stream.filter(_ -> step(null));
            case LongStream stream -> stream.filter(_ -> step(null));
            case DoubleStream stream -> stream.filter(_ -> step(null));
            default ->
                !result.getClass().isHidden()
                        ? result
                        : Proxy.newProxyInstance(
                                LibraryCalls.class.getClassLoader(),
                                result.getClass().getInterfaces(),
                                (proxy, method, arguments) -> {
                                    Sandbox.count(CALL_COST);
                                    try {
                                        Object returned = method.invoke(result, arguments);
                                        operand(returned);
                                        return returned;
                                    } catch (InvocationTargetException failed) {
                                        throw failed.getTargetException();
                                    }
                                });
        };
    }

    private static boolean step(@Nullable Object value) {
        element(value);
        return true;
    }

    /** The estimated bytes of a value as text. */
    public static long size(@Nullable Object value) {
        if (value instanceof Number number) {
            checkDigits((double) ValueSize.digits(number));
            return ELEMENT_BYTES;
        }
        return value == null ? 0 : ValueSize.of(value);
    }

    private static double greatestInt(@Nullable Object[] arguments) {
        return Arrays.stream(arguments)
                .mapToDouble(argument -> Math.abs(intOf(argument)))
                .max()
                .orElse(0);
    }

    /** The value of an argument that Painless can pass as an {@code int}; 0 for others. */
    private static double intOf(@Nullable Object argument) {
        return switch (argument) {
            case Integer number -> number;
            case Short number -> number;
            case Byte number -> number;
            case Character character -> (double) character;
            case null, default -> 0;
        };
    }

    /** For a text that a later call may write any number of times. */
    private static void checkRepeated(long length) {
        require(length <= MAX_DELIMITER, "a delimiter or symbol has too many characters", MAX_DELIMITER);
    }

    private static void checkDigits(double digits) {
        require(digits <= MAX_DIGITS, "a number has too many digits", MAX_DIGITS);
    }

    private static void checkComparisons(long comparisons) {
        require(comparisons <= MAX_COMPARISONS, "a call compares too many values", MAX_COMPARISONS);
    }

    private static void require(boolean holds, String problem, long limit) {
        if (!holds) {
            throw new Sandbox.LimitExceeded(problem + ", limit [" + limit + "]");
        }
    }
}
