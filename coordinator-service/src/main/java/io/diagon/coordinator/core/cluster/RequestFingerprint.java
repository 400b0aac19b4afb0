package io.diagon.coordinator.core.cluster;

import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.diagon.error.RequestShape;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;

/**
 * Identifies a request when it is sent again. A search has two keys: its whole content, and its shape without values.
 * The shape recognises a client that repeats a search with another date, but also matches searches of other users, so
 * it is blocked for a shorter time.
 */
public record RequestFingerprint(List<Key> keys) {
    private static final Duration SAME_REQUEST = Duration.ofMinutes(10);
    private static final Duration SAME_SHAPE = Duration.ofMinutes(1);

    public RequestFingerprint {
        keys = List.copyOf(keys);
    }

    /** @param blockTime how long requests with this key are rejected */
    record Key(String text, Duration blockTime) {}

    /** Ignores the order of the indices and the value of {@code now}. */
    public static RequestFingerprint ofSearch(Collection<String> indices, SearchBody body) {
        String names = digest(StringValue.of(String.join("/", new TreeSet<>(indices))));
        SearchBody sent = SearchBody.newBuilder()
                .setShard(body.getShard().toBuilder().clearNowMillis())
                .setFetch(FetchSpec.newBuilder(body.getFetch()).clearNowMillis())
                .build();
        return new RequestFingerprint(List.of(
                new Key(names + digest(sent), SAME_REQUEST),
                new Key(names + digest(StringValue.of(RequestShape.of(sent))), SAME_SHAPE)));
    }

    /** The fingerprint of a request that is identified by its whole content only. */
    public static RequestFingerprint of(String index, Message request) {
        return new RequestFingerprint(List.of(new Key(index + "/" + digest(request), SAME_REQUEST)));
    }

    /** The fingerprint of several requests that are sent as one. */
    public static RequestFingerprint ofAll(Collection<RequestFingerprint> requests) {
        return new RequestFingerprint(
                requests.stream().flatMap(request -> request.keys().stream()).toList());
    }

    private static String digest(Message message) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            message.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return HexFormat.of().formatHex(digest.digest(), 0, 16);
        } catch (NoSuchAlgorithmException | IOException impossible) {
            throw new IllegalStateException("every Java has SHA-256, and nothing is written", impossible);
        }
    }
}
