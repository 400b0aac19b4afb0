package io.diagon.ingest.document;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.script.runtime.JsonMaps;
import java.util.List;

/**
 * The path of a field, such as {@code user.names.0}. It starts at the source and the metadata, or with {@code _ingest.}
 * at the metadata of the ingestion.
 *
 * @param text the path in error messages
 */
public record FieldPath(String text, List<String> elements, boolean isOfIngest) {
    private static final String INGEST = "_ingest.";
    private static final String SOURCE = "_source.";

    /** Splits at dots, after an optional {@code _source.} or {@code _ingest.}. Fails if empty or too deep. */
    public static FieldPath parse(String text) {
        if (text.isEmpty()) {
            throw invalid("path cannot be null nor empty");
        }
        boolean isOfIngest = text.startsWith(INGEST);
        String bare = isOfIngest
                ? text.substring(INGEST.length())
                : text.startsWith(SOURCE) ? text.substring(SOURCE.length()) : text;
        List<String> elements = bare.indexOf('.') < 0 ? List.of(bare) : List.of(bare.split("\\."));
        if (elements.isEmpty() || (elements.size() == 1 && elements.getFirst().isEmpty())) {
            throw invalid("path [" + text + "] is not valid");
        }
        if (elements.size() > JsonMaps.MAX_DEPTH) { // keys of documents may become paths
            throw invalid("path has more than [" + JsonMaps.MAX_DEPTH + "] elements");
        }
        return new FieldPath(text, elements, isOfIngest);
    }

    String last() {
        return elements.getLast();
    }

    /** The position in a list that an element of the path stands for. */
    int position(String element, List<?> list) {
        int index;
        try {
            index = Integer.parseInt(element);
        } catch (NumberFormatException name) {
            throw SearchException.causedBy(
                    new SearchException(ErrorCode.NUMBER_FORMAT, String.valueOf(name.getMessage())),
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[" + element + "] is not an integer, cannot be used as an index as part of path [" + text + "]");
        }
        if (index < 0 || index >= list.size()) {
            throw outOfBounds(index, list);
        }
        return index;
    }

    SearchException outOfBounds(int index, List<?> list) {
        return invalid("[" + index + "] is out of bounds for array with length [" + list.size() + "] as part of path ["
                + text + "]");
    }
}
