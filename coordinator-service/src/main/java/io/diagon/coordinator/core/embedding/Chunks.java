package io.diagon.coordinator.core.embedding;

import java.text.BreakIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Divides a text into parts that a model reads completely. A part ends with a sentence if possible, and otherwise with
 * a word.
 */
public final class Chunks {
    /**
     * In bytes of UTF-8, which follow tokens better than characters do: about 200 tokens of English, and at most 350 of
     * Chinese.
     */
    private static final int MAX_BYTES = 1_000;

    private Chunks() {}

    /** Returns nothing for a blank text. */
    public static List<String> of(String text) {
        List<String> chunks = new ArrayList<>();
        for (int start = 0, end; start < text.length(); start = end) {
            end = limit(text, start);
            if (end < text.length()) {
                end = start + boundary(text.substring(start, end));
            }
            chunks.add(text.substring(start, end).strip());
        }
        chunks.removeIf(String::isEmpty);
        return chunks;
    }

    private static int limit(String text, int start) {
        int end = start;
        for (int bytes = 0; end < text.length() && bytes < MAX_BYTES; end = text.offsetByCodePoints(end, 1)) {
            bytes += text.charAt(end) < 0x80 ? 1 : text.charAt(end) < 0x800 ? 2 : 3;
        }
        return end;
    }

    /** The last boundary in the second half of the part, or else its end. */
    private static int boundary(String part) {
        for (BreakIterator boundaries :
                List.of(BreakIterator.getSentenceInstance(Locale.ROOT), BreakIterator.getLineInstance(Locale.ROOT))) {
            boundaries.setText(part);
            boundaries.last();
            int boundary = boundaries.previous();
            if (boundary > part.length() / 2) {
                return boundary;
            }
        }
        return part.length();
    }

    /** The embedding of a whole text: the mean of those of its chunks, weighted by their lengths, with length 1. */
    public static float[] mean(List<String> chunks, List<float[]> embeddings) {
        if (chunks.size() == 1) {
            return embeddings.getFirst();
        }
        float[] sum = new float[embeddings.getFirst().length];
        double squares = 0;
        for (int i = 0; i < sum.length; i++) {
            for (int chunk = 0; chunk < chunks.size(); chunk++) {
                sum[i] += (float) chunks.get(chunk).length() * embeddings.get(chunk)[i];
            }
            squares += (double) sum[i] * sum[i];
        }
        for (int i = 0; squares > 0 && i < sum.length; i++) {
            sum[i] /= (float) Math.sqrt(squares);
        }
        return sum;
    }
}
