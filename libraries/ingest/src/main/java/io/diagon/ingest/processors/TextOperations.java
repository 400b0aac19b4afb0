package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.settings.ByteSizeValues;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.apache.lucene.analysis.charfilter.HTMLStripCharFilter;

/** The processors that change a text, or each text of a list. */
final class TextOperations {
    private TextOperations() {}

    static Operation lowercase(ProcessorOptions options) {
        return each(options, text -> text.toLowerCase(Locale.ROOT));
    }

    static Operation uppercase(ProcessorOptions options) {
        return each(options, text -> text.toUpperCase(Locale.ROOT));
    }

    static Operation trim(ProcessorOptions options) {
        return each(options, String::trim);
    }

    static Operation bytes(ProcessorOptions options) {
        return each(options, TextOperations::bytes);
    }

    private static Object bytes(String text) {
        try {
            return ByteSizeValues.parse(text, "Ingest Field");
        } catch (SearchException invalid) {
            throw new SearchException(ErrorCode.PARSE, String.valueOf(invalid.getMessage()));
        }
    }

    static Operation decodeUrl(ProcessorOptions options) {
        return each(options, text -> URLDecoder.decode(text, StandardCharsets.UTF_8));
    }

    static Operation stripHtml(ProcessorOptions options) {
        return each(options, text -> text.contains("<") && text.contains(">") ? stripHtml(text) : text);
    }

    private static String stripHtml(String text) {
        try (HTMLStripCharFilter filter = new HTMLStripCharFilter(new StringReader(text))) {
            return filter.readAllAsString();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    static Operation replace(ProcessorOptions options) {
        Field field = Field.of(options);
        Field target = field.target(options);
        String pattern = options.text("pattern");
        String replacement = options.text("replacement");
        Regex regex = new Regex("pattern", pattern, options);
        return each(field, target, text -> regex.replaceAll(text, replacement));
    }

    private static Operation each(ProcessorOptions options, Function<String, Object> change) {
        Field field = Field.of(options);
        return each(field, field.target(options), change);
    }

    private static Operation each(Field field, Field target, Function<String, Object> change) {
        return field.onValue(
                "cannot process it.",
                (document, value) -> document.set(target.validPath(), changed(field, value, change)));
    }

    private static Object changed(Field field, Object value, Function<String, Object> change) {
        if (!(value instanceof List<?> list)) {
            return change.apply(field.cast(value, String.class));
        }
        List<Object> changed = new ArrayList<>(list.size());
        for (Object element : list) {
            if (!(element instanceof String text)) {
                String type = element == null ? "null" : Values.typeName(element);
                throw invalid("value [" + element + "] of type [" + type + "] in list field [" + field.name()
                        + "] cannot be cast to [java.lang.String]");
            }
            changed.add(change.apply(text));
        }
        return changed;
    }
}
