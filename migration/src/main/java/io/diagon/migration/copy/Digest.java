package io.diagon.migration.copy;

import io.diagon.client.Document;
import io.diagon.migration.source.Sources;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The number and the checksum of some documents. The checksum covers ids, routings, versions and sources. It is a sum,
 * so it depends neither on the order of the documents nor on their shards. It finds accidents, and not attacks.
 */
record Digest(long documents, long checksum) {
    static final Digest EMPTY = new Digest(0, 0);

    /** @param hasVectors see {@link Sources#withFloats} */
    static Digest of(Document document, boolean hasVectors) {
        byte[] key = (document.id() + "\0" + document.routing() + "\0" + document.version())
                .getBytes(StandardCharsets.UTF_8);
        byte[] source = hasVectors ? Sources.withFloats(document.source()) : document.source();
        long hash = 0;
        for (Checksum half : List.of(new CRC32C(), new CRC32())) { // processors have instructions for both
            half.update(key);
            half.update(source);
            hash = hash << Integer.SIZE | half.getValue();
        }
        return new Digest(1, hash);
    }

    Digest plus(Digest other) {
        return new Digest(documents + other.documents, checksum + other.checksum);
    }

    @Override
    public String toString() {
        return "%,d documents with the checksum %016x".formatted(documents, checksum);
    }
}
