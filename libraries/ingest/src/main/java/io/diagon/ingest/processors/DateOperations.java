package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.date.DateFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.pipeline.FieldName;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.IllformedLocaleException;
import java.util.List;
import java.util.Locale;

/** The processors that read dates. */
final class DateOperations {
    private static final String ISO = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";
    private static final FieldPath INDEX = FieldPath.parse(Metadata.INDEX);

    private DateOperations() {}

    static Operation date(ProcessorOptions options) {
        Field field = Field.of(options.text("field"), false);
        FieldPath target = FieldPath.parse(options.text("target_field", "@timestamp"));
        FieldName timezone = options.template(options.text("timezone", "Z"));
        FieldName locale = options.template(options.text("locale", "ROOT"));
        List<String> formats = options.texts("formats");
        String outputFormat = options.text("output_format", ISO);
        DateFormat output = output(outputFormat, options);
        List<DateReader> constant =
                timezone.isConstant() && locale.isConstant() ? readers(formats, timezone.text(), locale.text()) : null;
        return document -> {
            List<DateReader> readers =
                    constant == null ? readers(formats, timezone.render(document), locale.render(document)) : constant;
            ZonedDateTime date = read(field, readers, document);
            document.set(target, output.format(date));
        };
    }

    private static List<DateReader> readers(List<String> formats, String timezone, String locale) {
        ZoneId zone = zone(timezone);
        Locale language = locale(locale);
        return formats.stream()
                .map(format -> new DateReader(format, zone, language))
                .toList();
    }

    private static ZoneId zone(String text) {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException unknown) {
            throw invalid(String.valueOf(unknown.getMessage()));
        }
    }

    private static Locale locale(String text) {
        try {
            return text.equalsIgnoreCase("ROOT")
                    ? Locale.ROOT
                    : new Locale.Builder()
                            .setLanguageTag(text.replace('_', '-'))
                            .build();
        } catch (IllformedLocaleException invalid) {
            throw invalid("Invalid language tag specified: " + text);
        }
    }

    private static DateFormat output(String format, ProcessorOptions options) {
        try {
            return DateFormat.of(format);
        } catch (SearchException invalid) {
            throw options.error("output_format", "invalid output format [" + format + "]");
        }
    }

    /** Like OpenSearch, tries all formats and uses the last one that fits. */
    private static ZonedDateTime read(Field field, List<DateReader> readers, IngestDocument document) {
        Object value = field.find(document);
        String text = value == null ? "" : value.toString();
        ZonedDateTime date = null;
        SearchException first = null;
        for (DateReader reader : readers) {
            try {
                date = reader.read(text);
            } catch (SearchException other) {
                first = first == null ? other : first;
            }
        }
        if (date != null) {
            return date;
        }
        String reason = "unable to parse date [" + value + "]";
        throw first == null
                ? SearchException.invalid(reason)
                : SearchException.causedBy(first, ErrorCode.ILLEGAL_ARGUMENT, reason);
    }

    /** Replaces the index by a date math expression, which is resolved when the document is written. */
    static Operation dateIndexName(ProcessorOptions options) {
        ZoneId zone = zone(options.text("timezone", "Z"));
        Locale locale = locale(options.text("locale", "en"));
        List<DateReader> readers = options.texts("date_formats", List.of("yyyy-MM-dd'T'HH:mm:ss.SSSXX")).stream()
                .map(format -> new DateReader(format, zone, locale))
                .toList();
        Field field = Field.of(options.text("field"), false);
        FieldName prefix = options.template(options.text("index_name_prefix", ""));
        FieldName rounding = options.field("date_rounding");
        FieldName format = options.template(options.text("index_name_format", "yyyy-MM-dd"));
        String zoneName = zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
        return document -> {
            ZonedDateTime date = read(field, readers, document);
            String pattern = format.render(document);
            String start = output(pattern, options).format(date);
            document.set(
                    INDEX,
                    "<" + prefix.render(document) + "{" + start + "||/" + rounding.render(document) + "{" + pattern
                            + "|" + zoneName + "}}>");
        };
    }
}
