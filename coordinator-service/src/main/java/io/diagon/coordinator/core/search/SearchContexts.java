package io.diagon.coordinator.core.search;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchContext;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes search contexts as scroll ids and point-in-time ids. Ids are encrypted and authenticated with the cluster's
 * secret. Every coordinator of the cluster can read them. Others can neither read nor forge them. Each id has its own
 * key, derived from the secret and the salt of the id.
 */
public final class SearchContexts {
    /** The API that an id belongs to. */
    public enum Kind {
        SCROLL,
        POINT_IN_TIME,
        /** The readers of one cluster, within the id of a search over several. */
        CLUSTER_PART;

        private String invalidIdMessage(String id) {
            return this == SCROLL
                    ? "Cannot parse scroll id"
                    : "invalid id: [" + (id.length() > MAX_SHOWN ? id.substring(0, MAX_SHOWN) + "..." : id) + "]";
        }
    }

    private static final int MAX_SHOWN = 200;

    /** Longer ids are rejected without being decoded. */
    private static final int MAX_ID_LENGTH = 4 << 20;

    private static final int SALT_BYTES = 16;
    private static final int TAG_BITS = 128;
    /** The nonce can be constant because every id has its own key. */
    private static final byte[] NONCE = new byte[12];

    private final Supplier<ByteString> clusterSecret;
    private final SecureRandom random = new SecureRandom();
    /**
     * Used while a master of an older version leads, which has no cluster secret. Ids are then valid on this
     * coordinator only.
     */
    private final byte[] ownSecret = new byte[32];

    /** Each page of an export sends the same id. The weight is the length of an id. */
    private final Cache<KnownId, SearchContext> decoded = Caffeine.newBuilder()
            .maximumWeight(128 << 10)
            .<KnownId, SearchContext>weigher((known, _) -> known.id.length())
            .executor(Runnable::run)
            .build();

    private record KnownId(String id, Kind kind, ByteString secret) {}

    public SearchContexts(Supplier<ByteString> clusterSecret) {
        this.clusterSecret = clusterSecret;
        random.nextBytes(ownSecret);
    }

    /** Returns URL-safe Base64 without padding. Uses a new salt if the context has none. */
    public String encode(SearchContext context, Kind kind) {
        byte[] plain = context.toByteArray();
        try {
            // A point in time is encoded again when it is listed, and may have lost readers. Two texts under one key
            // would allow forged ids. So its salt depends on its text, as in the SIV mode of RFC 5297.
            byte[] salt = context.getSalt().isEmpty()
                    ? newSalt().toByteArray()
                    : Arrays.copyOf(derive("salt", plain), SALT_BYTES);
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, salt, kind);
            byte[] id = Arrays.copyOf(salt, SALT_BYTES + cipher.getOutputSize(plain.length));
            cipher.doFinal(plain, 0, plain.length, id, SALT_BYTES);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(id);
        } catch (GeneralSecurityException unavailable) {
            throw new SearchException(ErrorCode.INTERNAL, "id can not be encrypted", unavailable);
        }
    }

    /** The salt of a new id. Ids with the same salt and context are equal. */
    public ByteString newSalt() {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return ByteString.copyFrom(salt);
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if {@link #encode} did not create the id for this kind and cluster */
    public SearchContext decode(String id, Kind kind) {
        return decoded.get(new KnownId(id, kind, clusterSecret.get()), _ -> decrypt(id, kind));
    }

    private SearchContext decrypt(String id, Kind kind) {
        try {
            if (id.length() > MAX_ID_LENGTH) {
                throw new IllegalArgumentException("too long");
            }
            byte[] bytes = Base64.getUrlDecoder().decode(id);
            if (bytes.length < SALT_BYTES) {
                throw new IllegalArgumentException("too short");
            }
            byte[] salt = Arrays.copyOf(bytes, SALT_BYTES);
            Cipher cipher = cipher(Cipher.DECRYPT_MODE, salt, kind);
            return SearchContext.parseFrom(cipher.doFinal(bytes, SALT_BYTES, bytes.length - SALT_BYTES));
        } catch (InvalidProtocolBufferException | IllegalArgumentException | GeneralSecurityException foreign) {
            throw SearchException.invalid(kind.invalidIdMessage(id), foreign);
        }
    }

    /** Like {@link #decode}, but empty for a well-formed id that another cluster may have created. */
    public Optional<SearchContext> decodeIfOwn(String id, Kind kind) {
        try {
            return Optional.of(decode(id, kind));
        } catch (SearchException invalid) {
            if (invalid.getCause() instanceof AEADBadTagException) {
                return Optional.empty();
            }
            throw invalid;
        }
    }

    /** The points in time that a body names, by their ids. Fails unless the user may manage all of them. */
    public Map<String, SearchContext> pointsInTime(Json body, Access access) {
        List<String> ids = body.find("pit_id").map(Json::asTexts).orElse(List.of());
        if (ids.isEmpty()) {
            throw SearchException.validation("no pit ids specified");
        }
        Map<String, SearchContext> named = Maps.toMap(ids, id -> decode(id, Kind.POINT_IN_TIME));
        if (!named.values().stream().allMatch(access::mayManage)) {
            access.require(Action.MANAGE_SEARCH_CONTEXTS);
        }
        return named;
    }

    private Cipher cipher(int mode, byte[] salt, Kind kind) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(derive(kind.name(), salt), "AES"), new GCMParameterSpec(TAG_BITS, NONCE));
        return cipher;
    }

    private byte[] derive(String purpose, byte[] input) throws GeneralSecurityException {
        byte[] secret = clusterSecret.get().toByteArray();
        Mac derivation = Mac.getInstance("HmacSHA256");
        derivation.init(new SecretKeySpec(secret.length == 0 ? ownSecret : secret, "HmacSHA256"));
        derivation.update(purpose.getBytes(StandardCharsets.US_ASCII));
        return derivation.doFinal(input);
    }
}
