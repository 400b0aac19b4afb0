package io.diagon.analysis.lucene;

import com.google.protobuf.ByteString;
import io.diagon.protocol.text.Tokens;
import java.io.IOException;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.shingle.ShingleFilter;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionLengthAttribute;
import org.apache.lucene.analysis.tokenattributes.TermFrequencyAttribute;
import org.apache.lucene.analysis.tokenattributes.TermToBytesRefAttribute;
import org.apache.lucene.analysis.tokenattributes.TypeAttribute;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;

/**
 * Encodes the tokens of texts for the engine; {@code Tokens} in {@code text.proto} has the format. Used by one thread.
 */
public final class TokenWriter {
    private static final int MAX_BYTES = 32 << 20;
    private static final int MAX_VARINT_BYTES = 7 * 5;

    private byte[] buffer = new byte[256];
    private int size;

    Tokens write(Analyzer analyzer, String text) throws IOException {
        size = 0;
        try (TokenStream stream = analyzer.tokenStream("", text)) {
            TermToBytesRefAttribute term = stream.getAttribute(TermToBytesRefAttribute.class);
            PositionIncrementAttribute increment = stream.addAttribute(PositionIncrementAttribute.class);
            PositionLengthAttribute length = stream.addAttribute(PositionLengthAttribute.class);
            TermFrequencyAttribute frequency = stream.addAttribute(TermFrequencyAttribute.class);
            OffsetAttribute offset = stream.addAttribute(OffsetAttribute.class);
            TypeAttribute type = stream.addAttribute(TypeAttribute.class);
            stream.reset();
            while (stream.incrementToken()) {
                BytesRef bytes = term.getBytesRef();
                reserve(bytes.length + MAX_VARINT_BYTES);
                boolean isShingle = type.type().equals(ShingleFilter.DEFAULT_TOKEN_TYPE);
                boolean isRare = length.getPositionLength() != 1 || frequency.getTermFrequency() != 1 || isShingle;
                varint(increment.getPositionIncrement() << 1 | (isRare ? 1 : 0));
                if (isRare) {
                    varint(length.getPositionLength());
                    varint(frequency.getTermFrequency());
                    varint(isShingle ? 1 : 0);
                }
                varint(offset.startOffset());
                varint(offset.endOffset() - offset.startOffset());
                varint(bytes.length);
                System.arraycopy(bytes.bytes, bytes.offset, buffer, size, bytes.length);
                size += bytes.length;
            }
            stream.end();

            return Tokens.newBuilder()
                    .setEncoded(ByteString.copyFrom(buffer, 0, size))
                    .setFinalIncrement(increment.getPositionIncrement())
                    .build();
        }
    }

    private void reserve(int bytes) {
        if (bytes > MAX_BYTES - size) {
            throw new IllegalArgumentException("the analysis of a single value exceeds the allowed maximum of ["
                    + MAX_BYTES + "] bytes of tokens");
        }
        if (size + bytes > buffer.length) {
            buffer = ArrayUtil.growExact(buffer, Math.min(2 * (size + bytes), MAX_BYTES));
        }
    }

    private void varint(int value) {
        int rest = value;
        while ((rest & ~0x7F) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
    }
}
