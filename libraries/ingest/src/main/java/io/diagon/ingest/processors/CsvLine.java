package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code csv} processor: reads fields from one line of comma-separated values. Columns without a target field are
 * ignored.
 */
final class CsvLine implements Operation {
    private final Field field;
    private final char quote;
    private final char separator;
    private final boolean trims;
    private final @Nullable Object emptyValue;
    private final List<FieldPath> targets;

    CsvLine(ProcessorOptions options) {
        field = Field.of(options);
        quote = character("quote", "\"", "\" or '", options);
        separator = character("separator", ",", ", or ;", options);
        trims = options.flag("trim", false);
        emptyValue = options.optional("empty_value");
        targets = options.texts("target_fields").stream().map(FieldPath::parse).toList();
        if (targets.isEmpty()) {
            throw options.error("target_fields", "target fields list can't be empty");
        }
    }

    private static char character(String option, String otherwise, String examples, ProcessorOptions options) {
        String text = options.text(option, otherwise);
        if (text.length() != 1) {
            throw options.error(option, option + " has to be single character like " + examples);
        }
        return text.charAt(0);
    }

    @Override
    public void apply(IngestDocument document) {
        String line = field.text(document, "cannot process it.");
        if (line == null) {
            return;
        }
        int at = 0;
        for (FieldPath target : targets) {
            int start = skipSpaces(line, at);
            if (start >= line.length()) {
                return; // nothing after the last separator
            }
            StringBuilder value = new StringBuilder();
            char first = line.charAt(start);
            if (first == quote) {
                at = readQuoted(line, start + 1, value);
            } else if (first == separator) {
                at = start + 1;
            } else {
                at = readPlain(line, trims ? start : at, value);
            }
            set(document, target, value.toString());
        }
    }

    private void set(IngestDocument document, FieldPath target, String value) {
        if (!value.isEmpty()) {
            document.set(target, value);
        } else if (emptyValue != null) {
            document.set(target, Values.copy(emptyValue));
        }
    }

    private int skipSpaces(String line, int from) {
        int at = from;
        while (at < line.length() && isSpace(line.charAt(at))) {
            at++;
        }
        return at;
    }

    private boolean isSpace(char c) {
        return c != separator && (c == ' ' || c == '\t');
    }

    /** Returns the start of the next column; beyond the end of the line if there is none. */
    private int readPlain(String line, int start, StringBuilder value) {
        int at = start;
        for (; at < line.length() && line.charAt(at) != separator; at++) {
            char c = line.charAt(at);
            if (c == '\n' || c == '\r' || c == quote) {
                throw invalid("Illegal character inside unquoted field at " + at);
            }
        }
        int end = at;
        while (trims && end > start && isSpace(line.charAt(end - 1))) {
            end--;
        }
        value.append(line, start, end);
        return at + 1;
    }

    /** A quote within a quoted column is written twice. */
    private int readQuoted(String line, int start, StringBuilder value) {
        int at = start;
        while (true) {
            int end = line.indexOf(quote, at);
            if (end < 0) {
                throw invalid("Unmatched quote");
            }
            value.append(line, at, end);
            at = end + 1;
            if (at >= line.length() || line.charAt(at) != quote) {
                break;
            }
            value.append(quote);
            at++;
        }
        at = skipSpaces(line, at);
        if (at < line.length() && line.charAt(at) != separator) {
            throw invalid("character '" + line.charAt(at) + "' after quoted field at " + at);
        }
        return at + 1;
    }
}
