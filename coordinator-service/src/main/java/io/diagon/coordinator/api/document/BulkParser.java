package io.diagon.coordinator.api.document;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.dsl.SourceFilters;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.script.runtime.SharedJsonFactory;
import io.diagon.text.LowerCase;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Splits a bulk body into operations. Parses only the action lines; documents stay slices of the body. */
public final class BulkParser {
    private static final JsonFactory FACTORY =
            new SharedJsonFactory(JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS));
    private static final byte NEWLINE = '\n';
    private static final long ONES = 0x0101010101010101L;
    /**
     * The heap of an item until its response is written, without its source: the operation, its route, its result or
     * failure.
     */
    private static final int ITEM_BYTES = 1024;
    /** Items are charged in groups, because each charge contends for the breaker. */
    private static final int ITEMS_PER_CHARGE = 64;

    private final Defaults defaults;
    private final ByteString body;
    private final ByteBuffer words;
    private final MemoryAccount memory;
    private final List<BulkItem> items = new ArrayList<>();
    private int position;
    private int line;

    /**
     * The defaults from the URL.
     *
     * @param index empty: every line has to name an index
     * @param pipeline the ingest pipeline; null: the index settings decide
     * @param returned the fields of updated documents that the response returns; null: none
     */
    public record Defaults(
            String index,
            String routing,
            boolean requireAlias,
            @Nullable String pipeline,
            @Nullable SourceFilter returned) {}

    private BulkParser(ByteString body, Defaults defaults, MemoryAccount memory) {
        this.memory = memory;
        this.body = body;
        this.words = body.asReadOnlyByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
        this.defaults = defaults;
    }

    /** @throws SearchException CIRCUIT_BREAKING if the items take too much memory; none has been executed then */
    public static List<BulkItem> parse(ByteString body, Defaults defaults, MemoryAccount memory) {
        if (body.isEmpty()) {
            throw new SearchException(ErrorCode.PARSING, "request body is required");
        }
        if (body.byteAt(body.size() - 1) != NEWLINE) {
            throw invalid("The bulk request must be terminated by a newline [\\n]");
        }
        return new BulkParser(body, defaults, memory).items();
    }

    private List<BulkItem> items() {
        ActionLine parsed = null;
        ByteString parsedLine = ByteString.EMPTY;
        while (position < body.size()) {
            ByteString actionLine = nextLine();
            if (isBlank(actionLine)) {
                continue;
            }
            if (items.size() % ITEMS_PER_CHARGE == 0) {
                memory.add(ITEMS_PER_CHARGE * (ITEM_BYTES + 2L * defaultsBytes()), "<bulk_items>");
            }
            if (actionLine.size()
                    > ITEM_BYTES / 8) { // its values are copied into the operation, the response and the failure
                memory.add(4L * actionLine.size(), "<bulk_items>");
            }
            // The lines of logs have no ids, so most are equal. An update keeps the failure of its document.
            if (parsed == null || parsed.type() == WriteOperation.Type.UPDATE || !actionLine.equals(parsedLine)) {
                parsed = ActionLine.parse(actionLine.toByteArray(), line, defaults);
                parsedLine = actionLine;
            }
            items.add(parsed.item(parsed.type() == WriteOperation.Type.DELETE ? ByteString.EMPTY : source()));
        }
        if (items.isEmpty()) {
            throw SearchException.validation("no requests added");
        }
        return items;
    }

    private int defaultsBytes() {
        SourceFilter returned = defaults.returned();
        return defaults.index().length()
                + defaults.routing().length()
                + (returned == null ? 0 : returned.getSerializedSize());
    }

    private ByteString source() {
        if (position >= body.size()) {
            throw invalid("Malformed action/metadata line [" + line + "], the document after it is missing");
        }
        return nextLine();
    }

    private ByteString nextLine() {
        int start = position;
        int end = endOfLine(start);
        position = end + 1;
        line++;
        return body.substring(start, end > start && body.byteAt(end - 1) == '\r' ? end - 1 : end);
    }

    /** Looks at eight bytes at once: subtracting 1 from each borrows from its highest bit only if it is 0. */
    private int endOfLine(int from) {
        int at = from;
        for (; at + Long.BYTES <= words.limit(); at += Long.BYTES) {
            long word = words.getLong(at) ^ ONES * NEWLINE;
            long zeros = (word - ONES) & ~word & ONES << 7;
            if (zeros != 0) {
                return at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (words.get(at) != NEWLINE) {
            at++;
        }
        return at;
    }

    private static boolean isBlank(ByteString text) {
        for (int i = 0; i < text.size(); i++) {
            if (text.byteAt(i) != ' ' && text.byteAt(i) != '\t') {
                return false;
            }
        }
        return true;
    }

    /** An action and metadata line of a bulk body: {@code {"index": {"_index": "books", "_id": "1"}}}. */
    private static final class ActionLine {
        private final WriteOperation.Builder operation = WriteOperation.newBuilder();
        private final int line;
        private String index;
        private boolean requireAlias;
        private @Nullable String pipeline;
        private int retryOnConflict;
        private @Nullable SourceFilter returned;
        private @Nullable SearchException rejection;

        private ActionLine(int line, Defaults defaults) {
            this.line = line;
            this.index = defaults.index;
            this.requireAlias = defaults.requireAlias;
            this.pipeline = defaults.pipeline;
            this.returned = defaults.returned;
            operation.setRouting(defaults.routing);
        }

        static ActionLine parse(byte[] text, int line, Defaults defaults) {
            ActionLine parsed = new ActionLine(line, defaults);
            try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
                parsed.read(parser);
            } catch (JacksonException malformed) {
                throw new SearchException(
                        ErrorCode.JSON_PARSE,
                        "Malformed action/metadata line [" + line + "]: " + malformed.getOriginalMessage());
            }
            return parsed;
        }

        WriteOperation.Type type() {
            return operation.getType();
        }

        BulkItem item(ByteString source) {
            if (operation.getType() == WriteOperation.Type.UPDATE) {
                try {
                    operation.setUpdate(UpdateParser.parse(source, returned).setRetryOnConflict(retryOnConflict));
                } catch (SearchException malformed) {
                    rejection = rejection == null ? malformed : rejection;
                }
            } else {
                operation.setSource(source);
            }
            WriteOperation built = operation.build();
            Optional<SearchException> invalid = WriteValidation.check(built, index);
            return new BulkItem(
                    index, built, requireAlias, rejection == null ? invalid.orElse(null) : rejection, pipeline);
        }

        private void read(JsonParser parser) {
            expect(parser.nextToken(), JsonToken.START_OBJECT);
            expect(parser.nextToken(), JsonToken.PROPERTY_NAME);
            operation.setType(
                    switch (parser.currentName()) {
                        case "index" -> WriteOperation.Type.INDEX;
                        case "create" -> WriteOperation.Type.CREATE;
                        case "update" -> WriteOperation.Type.UPDATE;
                        case "delete" -> WriteOperation.Type.DELETE;
                        default ->
                            throw malformed("expected field [create], [delete], [index] or [update] but found ["
                                    + parser.currentName() + "]");
                    });
            expect(parser.nextToken(), JsonToken.START_OBJECT);
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (value == JsonToken.VALUE_NULL) {
                    continue;
                }
                if (name.equals("_source")) {
                    returned = SourceFilters.parse(parser);
                } else if (value.isScalarValue()) {
                    readMember(name, parser);
                } else {
                    throw malformed("expected a simple value for field [" + name + "] but found [" + value + "]");
                }
            }
            // OpenSearch does not read the rest of the line, and winston-elasticsearch writes more members there.
            expect(parser.currentToken(), JsonToken.END_OBJECT);
        }

        private void readMember(String name, JsonParser parser) {
            String text = parser.getString();
            switch (name) {
                case "_index" -> index = text;
                case "_id" -> {
                    if (text.isEmpty()) {
                        rejection = invalid("if _id is specified it must not be empty");
                    }
                    operation.setId(text);
                }
                case "op_type" -> readOpType(text);
                case "routing", "_routing" -> operation.setRouting(text);
                case "version", "_version" -> operation.setVersion(number(name, text, Long::valueOf));
                case "version_type", "_version_type" ->
                    operation.setVersionType(WriteValidation.parseVersionType(text));
                case "if_seq_no" -> operation.setIfSeqNo(number(name, text, Long::valueOf));
                case "if_primary_term" -> operation.setIfPrimaryTerm(number(name, text, Long::valueOf));
                case "retry_on_conflict", "_retry_on_conflict" ->
                    retryOnConflict = number(name, text, Integer::valueOf);
                case "require_alias" -> requireAlias = Boolean.parseBoolean(text);
                case "pipeline" -> pipeline = text;
                default ->
                    throw invalid("Action/metadata line [" + line + "] contains an unknown parameter [" + name + "]");
            }
        }

        private void readOpType(String text) {
            if (operation.getType() == WriteOperation.Type.INDEX && text.equals("create")) {
                operation.setType(WriteOperation.Type.CREATE);
            } else if (!LowerCase.of(operation.getType().name()).equals(text)) {
                throw invalid("opType must be 'create' or 'index', found: [" + text + "]");
            }
        }

        private static <T> T number(String name, String text, Function<String, T> parser) {
            try {
                return parser.apply(text);
            } catch (NumberFormatException malformed) {
                throw invalid("failed to parse [" + name + "] with value [" + text + "]", malformed);
            }
        }

        private void expect(@Nullable JsonToken found, JsonToken expected) {
            if (found != expected) {
                throw malformed("expected " + name(expected) + " but found [" + name(found) + "]");
            }
        }

        /** The name that OpenSearch has for the token. */
        private static String name(@Nullable JsonToken token) {
            return token == JsonToken.PROPERTY_NAME ? "FIELD_NAME" : String.valueOf(token);
        }

        private SearchException malformed(String what) {
            return invalid("Malformed action/metadata line [" + line + "], " + what);
        }
    }
}
