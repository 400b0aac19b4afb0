package io.diagon.ingest.processors;

import com.google.common.primitives.Doubles;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.memory.RequestScope;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.classic.ClassicTokenizer;
import org.apache.lucene.analysis.core.LetterTokenizer;
import org.apache.lucene.analysis.core.WhitespaceTokenizer;
import org.apache.lucene.analysis.email.UAX29URLEmailTokenizer;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.th.ThaiTokenizer;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;

/**
 * The processor {@code text_chunking}. Each algorithm divides a text into units: tokens, characters or paragraphs. A
 * chunk has a fixed number of units, and may overlap the one before.
 */
final class TextChunking implements Operation {
    private static final String BY_TOKENS = "fixed_token_length";
    /** A search for the delimiter may compare it at each character of the text. */
    private static final int MAX_DELIMITER = 256;

    private static final Map<String, Supplier<Tokenizer>> TOKENIZERS = Map.of(
            "standard",
            StandardTokenizer::new,
            "letter",
            LetterTokenizer::new,
            "lowercase",
            LetterTokenizer::new,
            "whitespace",
            WhitespaceTokenizer::new,
            "uax_url_email",
            UAX29URLEmailTokenizer::new,
            "classic",
            ClassicTokenizer::new,
            "thai",
            ThaiTokenizer::new);

    /** @param start gives the offset of a unit in its text */
    private record Units(int count, IntUnaryOperator start) {
        static Units at(IntStream starts) {
            int[] offsets = starts.toArray();
            return new Units(offsets.length, unit -> offsets[unit]);
        }
    }

    /**
     * @param length the units of a chunk
     * @param step the units from the start of a chunk to that of the next
     */
    private record Algorithm(Function<String, Units> units, int length, int step) {}

    private final FieldMap fields;
    private final boolean ignoresMissing;
    private final Algorithm algorithm;
    private final int maxChunks;

    TextChunking(ProcessorOptions options) {
        fields = new FieldMap(options);
        ignoresMissing = options.flag("ignore_missing", false);
        var byName = Objects.requireNonNullElse(options.optionalMap("algorithm"), Map.<String, Object>of());
        if (byName.size() > 1) {
            throw SearchException.invalid("[algorithm] contains multiple algorithms");
        }
        String name = byName.keySet().stream().findFirst().orElse(BY_TOKENS);
        ProcessorOptions parameters = new ProcessorOptions(
                null, null, byName.isEmpty() ? Map.of() : new ProcessorOptions(null, null, byName).map(name));
        int limit = parameters.number("max_chunk_limit", 100);
        maxChunks = limit == -1 ? Integer.MAX_VALUE : positive("max_chunk_limit", limit);
        algorithm = switch (name) {
            case BY_TOKENS ->
                overlapping(tokens(parameters.text("tokenizer", "standard")), parameters, "token_limit", 384);
            case "fixed_char_length" -> overlapping(TextChunking::characters, parameters, "char_limit", 2048);
            case "delimiter" -> new Algorithm(paragraphs(parameters.text("delimiter", "\n\n")), 1, 1);
            default -> throw SearchException.invalid("Chunking algorithm [" + name + "] is not supported");
        };
        parameters.requireAllRead("algorithm [" + name + "]");
    }

    private static int positive(String name, int value) {
        if (value <= 0) {
            throw SearchException.invalid("Parameter [" + name + "] must be positive");
        }
        return value;
    }

    private static Algorithm overlapping(
            Function<String, Units> units, ProcessorOptions parameters, String limit, int otherwise) {
        int length = positive(limit, parameters.number(limit, otherwise));
        Double rate = Doubles.tryParse(Objects.toString(parameters.optional("overlap_rate"), "0"));
        if (rate == null || !(rate >= 0 && rate <= 0.5)) {
            throw SearchException.invalid("Parameter [overlap_rate] must be between 0.0 and 0.5");
        }
        return new Algorithm(units, length, length - (int) (length * rate));
    }

    private static Function<String, Units> tokens(String name) {
        Supplier<Tokenizer> tokenizers = TOKENIZERS.get(name);
        if (tokenizers == null) {
            throw SearchException.invalid(
                    "Tokenizer [" + name + "] is not one of " + new TreeSet<>(TOKENIZERS.keySet()));
        }
        return text -> {
            IntStream.Builder starts = IntStream.builder();
            try (Tokenizer tokenizer = tokenizers.get()) {
                OffsetAttribute offsets = tokenizer.addAttribute(OffsetAttribute.class);
                tokenizer.setReader(new StringReader(text));
                tokenizer.reset();
                while (tokenizer.incrementToken()) {
                    starts.add(offsets.startOffset());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return Units.at(starts.build());
        };
    }

    /** A surrogate pair counts twice, as in OpenSearch, but stays together. */
    private static Units characters(String text) {
        return new Units(text.length(), at -> Character.isLowSurrogate(text.charAt(at)) ? at + 1 : at);
    }

    private static Function<String, Units> paragraphs(String delimiter) {
        if (delimiter.isEmpty() || delimiter.length() > MAX_DELIMITER) {
            throw SearchException.invalid("Parameter [delimiter] must have 1 to " + MAX_DELIMITER + " characters");
        }
        return text -> Units.at(IntStream.iterate(0, start -> start < text.length(), start -> {
            int found = text.indexOf(delimiter, start);
            return found < 0 ? text.length() : found + delimiter.length();
        }));
    }

    /** The limit of chunks holds for the document. Each text gets a chunk, and its last one has the rest. */
    @Override
    public void apply(IngestDocument document) {
        List<FieldMap.Match> matches = fields.find(document);
        int spare = maxChunks
                - matches.stream().mapToInt(field -> texts(field).size()).sum();
        for (FieldMap.Match field : matches) {
            List<String> chunks = new ArrayList<>();
            for (String text : texts(field)) {
                List<String> ofText = chunks(text, spare + 1);
                spare -= ofText.size() - 1;
                chunks.addAll(ofText);
            }
            if (field.value() != null || !ignoresMissing) {
                field.setTarget(chunks);
            }
        }
    }

    private static List<String> texts(FieldMap.Match field) {
        return switch (field.value()) {
            case null -> List.of();
            case String text -> text.isBlank() ? List.of() : List.of(text);
            case List<?> list
            when list.stream().allMatch(String.class::isInstance) ->
                list.stream()
                        .map(String.class::cast)
                        .filter(text -> !text.isEmpty())
                        .toList();
            default ->
                throw SearchException.invalid(
                        "field [" + field.name() + "] is neither a string nor a list of strings, cannot process it");
        };
    }

    private List<String> chunks(String text, int limit) {
        RequestScope.current().checkCancelled();
        Units units = algorithm.units.apply(text);
        List<String> chunks = new ArrayList<>();
        boolean isLast = units.count == 0;
        for (int first = 0; !isLast; first += algorithm.step) {
            isLast = chunks.size() + 1 >= limit || units.count - first <= algorithm.length;
            int start = first == 0 ? 0 : units.start.applyAsInt(first);
            int end = isLast ? text.length() : units.start.applyAsInt(first + algorithm.length);
            if (start < end) {
                chunks.add(text.substring(start, end));
            }
        }
        return chunks;
    }
}
