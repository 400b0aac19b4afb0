package io.diagon.engine;

import com.google.protobuf.ByteString;

/** Compresses with the engine's zstd (RFC 8878), at its fastest usual level. Thread-safe. */
public final class Zstd {

    private Zstd() {}

    /** Returns one frame, which states the size of its content. */
    public static ByteString compress(ByteString bytes) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument content = call.argument(bytes);
            NativeCall.Result frame = call.answer();
            NativeCall.check(DiagonLibrary.diagon_compress(content.address(), content.length(), frame.address()));
            return call.takeBytes(frame);
        }
    }

    /** Fails with {@code CORRUPT_INDEX} if the frame is malformed, or has more bytes than the limit. */
    public static ByteString decompress(ByteString bytes, int maxBytes) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument frame = call.argument(bytes);
            NativeCall.Result content = call.answer();
            NativeCall.check(
                    DiagonLibrary.diagon_decompress(frame.address(), frame.length(), maxBytes, content.address()));
            return call.takeBytes(content);
        }
    }
}
