package io.diagon.coordinator.core.access;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Protects parts of stored objects from data nodes and snapshots, with a key that only coordinators get. Without
 * security there is no key, and nothing is protected. Thread-safe.
 */
public final class Secrets {
    private static final String PLAIN = "plain:";
    private static final String SEALED = "sealed:";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final @Nullable SecuritySource security;
    private final Supplier<SecureRandom> random = Suppliers.memoize(SecureRandom::new);

    /** @param security null: it is off */
    public Secrets(@Nullable SecuritySource security) {
        this.security = security;
    }

    /**
     * Encrypts with AES-GCM, and returns ASCII text.
     *
     * @param purpose {@link #open} needs the same one, so a sealed value is useless in another place
     */
    public String seal(String purpose, ByteString value) {
        if (security == null) {
            return PLAIN + Base64.getEncoder().encodeToString(value.toByteArray());
        }
        byte[] nonce = new byte[NONCE_BYTES];
        random.get().nextBytes(nonce);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, purpose, nonce).doFinal(value.toByteArray());
            return SEALED + Base64.getEncoder().encodeToString(Bytes.concat(nonce, sealed));
        } catch (GeneralSecurityException unavailable) {
            throw new IllegalStateException(unavailable);
        }
    }

    /** Whether the text proves that a coordinator with security has written it, if it also opens. */
    public static boolean isSealed(String text) {
        return text.startsWith(SEALED);
    }

    /** Empty if the value was sealed by another cluster, or if security has been turned off since. */
    public Optional<ByteString> open(String purpose, String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text.substring(text.indexOf(':') + 1));
            if (!isSealed(text)) {
                return Optional.of(ByteString.copyFrom(bytes));
            }
            return security == null
                    ? Optional.empty()
                    : Optional.of(
                            ByteString.copyFrom(cipher(Cipher.DECRYPT_MODE, purpose, Arrays.copyOf(bytes, NONCE_BYTES))
                                    .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES)));
        } catch (GeneralSecurityException | IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    /** An id of 20 characters. All coordinators derive the same one, and a user cannot test guesses of the parts. */
    public String idOf(Object... parts) {
        Hasher hasher = Hashing.hmacSha256(key("ids")).newHasher();
        for (Object part : parts) {
            hasher.putInt(part.toString().length()).putUnencodedChars(part.toString());
        }
        return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hasher.hash().asBytes(), 15));
    }

    private Cipher cipher(int mode, String purpose, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key(purpose), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        return cipher;
    }

    private byte[] key(String purpose) {
        return security == null
                ? new byte[1]
                : security.current().sign("stored secret of " + purpose).toByteArray();
    }
}
