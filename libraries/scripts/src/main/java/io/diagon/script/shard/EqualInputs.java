package io.diagon.script.shard;

import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of a block for which a script must return the same result, so that it runs once for them. The
 * script of a {@code terms} aggregation mostly makes few keys from keywords and parts of dates.
 */
final class EqualInputs {
    private static final int MAX_INPUTS = 8;
    private static final int SLOT_BITS = 11;
    private static final long HOUR_MILLIS = 3_600_000;

    /** With only these tokens, a script depends on nothing but the first values of fields, and their numbers. */
    private static final Pattern TOKEN = Pattern.compile("\\s*+(?:" + Formula.FIELD + """
          \\.(?: size\\(\\) | empty\\b | value\\b
                (?: \\.(?:get)?(?: (?<hour>[hH]our)
                                | (?<day>[dD]ayOf(?:Week|Month|Year) | [mM]onth(?:Value)? | [yY]ear) )\\b )? )
        | params\\.[a-zA-Z]\\w*+(?!\\s*\\() | '[^'\\\\]*' | "[^"\\\\]*" | \\d+(?:\\.\\d+)?\\b
        | \\.(?:toLowerCase|toUpperCase|substring|indexOf|length|trim|toString|equals|startsWith|getValue)\\b
        | (?:if|else|return|null)\\b | [-+*%?:<>=!&|(),;{}]
        )""", Pattern.COMMENTS);

    /** The script reads this field. A flag means that it reads only the hour or the day of the date. */
    private record Input(String field, boolean isHour, boolean isDay) {}

    private final List<Input> inputs;

    private EqualInputs(List<Input> inputs) {
        this.inputs = inputs;
    }

    /** Takes an inline script. Returns null if its result may depend on anything else. */
    static @Nullable EqualInputs of(Script script) {
        if (!script.getLang().equals("painless") || !script.getField().isEmpty()) {
            return null;
        }
        String source = script.getSource().strip();
        List<Input> inputs = new ArrayList<>();
        Matcher token = TOKEN.matcher(source);
        for (int at = 0; at < source.length(); at = token.end()) {
            if (!token.region(at, source.length()).lookingAt() || inputs.size() > MAX_INPUTS) {
                return null;
            }
            if (token.group("field") != null || token.group("name") != null) {
                inputs.add(new Input(
                        Objects.requireNonNullElse(token.group("field"), token.group("name")),
                        token.group("hour") != null,
                        token.group("day") != null));
            }
        }
        return new EqualInputs(inputs);
    }

    /**
     * Returns for each document an earlier one with the same inputs, or else itself. Returns null if a field is not
     * mapped, or has a type whose values seldom repeat.
     */
    int @Nullable [] find(DocumentBlock block) {
        int width = 2 * inputs.size();
        long[] rows = new long[block.size() * width];
        for (int i = 0; i < inputs.size(); i++) {
            if (!read(block, inputs.get(i), rows, 2 * i)) {
                return null;
            }
        }
        int[] lastByHash = new int[1 << SLOT_BITS];
        int[] equal = new int[block.size()];
        for (int document = 0; document < equal.length; document++) {
            long hash = 0;
            for (int i = 0; i < width; i++) {
                hash = (hash + rows[document * width + i]) * 0x9E3779B97F4A7C15L;
            }
            int slot = (int) (hash >>> (Long.SIZE - SLOT_BITS));
            int other = lastByHash[slot];
            long differences = 0;
            for (int i = 0; i < width; i++) {
                differences |= rows[document * width + i] ^ rows[other * width + i];
            }
            equal[document] = differences == 0 ? other : document;
            lastByHash[slot] = document;
        }
        return equal;
    }

    /** Writes the number of values and the first one to each row. */
    private boolean read(DocumentBlock block, Input input, long[] rows, int offset) {
        BlockColumn column;
        try {
            column = block.column(input.field);
        } catch (SearchException withoutDocValues) {
            return false;
        }
        if (column == null || column.kind() == ValueFormat.Kind.DOUBLE || column.kind() == ValueFormat.Kind.IP) {
            return false;
        }
        boolean isPartOfDate = column.kind() == ValueFormat.Kind.DATE && (input.isHour || input.isDay);
        for (int document = 0, at = offset, width = 2 * inputs.size(); at < rows.length; document++, at += width) {
            rows[at] = column.count(document);
            if (rows[at] == 0) {
                continue;
            }
            long value = column.bits(column.first(document));
            if (isPartOfDate) {
                long hours = Math.floorDiv(value, HOUR_MILLIS);
                value = input.isHour ? Math.floorMod(hours, 24) : Math.floorDiv(hours, 24);
            }
            rows[at + 1] = value;
        }
        return true;
    }
}
