package io.diagon.coordinator.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import org.codelibs.saml2.core.authn.SamlResponse;
import org.codelibs.saml2.core.settings.Saml2Settings;
import org.codelibs.saml2.core.util.Util;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Node;

/**
 * The verified assertion of a SAML response. The library checks the schema, the signatures and their places, the
 * issuer, the recipient and the times. This class adds the checks that it lacks.
 */
final class SamlAssertion extends SamlResponse {
    /**
     * A browser delivers an assertion at once. Some providers allow hours, for which the masters would store its id.
     */
    private static final Duration MAX_AGE = Duration.ofMinutes(10);

    /**
     * The library would process these before it has checked a signature. Transforms and long lists of keys take any
     * time, and the padding of RSA 1.5 reveals the plain text (Bleichenbacher, 1998). The schema validates a text once
     * for each enclosing element that names a type, so at most two of these may be nested.
     */
    private static final String UNSAFE = """
        //ds:RetrievalMethod/* | //xenc:CipherReference
        | /descendant::ds:RetrievalMethod[3] | /descendant::xenc:EncryptedKey[5]
        | //*[@*[local-name() = 'type']][ancestor::*[@*[local-name() = 'type']][2]]
        | //*[local-name() = 'KeyInfoReference'] | //xenc:EncryptionMethod[contains(@Algorithm, 'rsa-1_5')]""";

    private SamlAssertion(Saml2Settings settings, String recipient, String response) {
        super(settings, recipient, response);
    }

    /**
     * Throws a {@link RuntimeException} with the reason unless the response is valid.
     *
     * @param response in Base64
     * @param requestId null: the provider has begun the login
     */
    static SamlAssertion verify(Saml2Settings settings, String recipient, String response, @Nullable String requestId) {
        requireSafe(Util.loadXML(new String(Util.base64decoder(response), UTF_8)));
        SamlAssertion assertion = new SamlAssertion(settings, recipient, response);
        requireSafe(assertion.getSAMLResponseDocument()); // decrypted
        if (!assertion.isValid(requestId)) {
            throw new IllegalArgumentException(assertion.getError());
        }
        if (assertion.getAudiences().isEmpty()) {
            throw new IllegalArgumentException("the assertion has no audience");
        }
        // The library skips the conditions of an encrypted assertion.
        Instant now = Instant.now();
        if (assertion.time("/saml:Conditions/@NotBefore", now).isAfter(now.plusSeconds(settings.getClockDrift()))
                || assertion
                        .time("/saml:Conditions/@NotOnOrAfter", now)
                        .isBefore(now.minusSeconds(settings.getClockDrift()))) {
            throw new IllegalArgumentException("the assertion is not valid now");
        }
        return assertion;
    }

    private static void requireSafe(@Nullable Document xml) {
        if (xml == null) {
            throw new IllegalArgumentException("the response is malformed, or has a DOCTYPE");
        }
        Node unsafe = Util.query(xml, UNSAFE).item(0);
        if (unsafe != null) {
            throw new IllegalArgumentException("the response has an unsafe element [" + unsafe.getLocalName() + "]");
        }
    }

    /** The assertion expires at this time, even if its conditions name a later one. */
    Instant expiry() {
        return time("/@IssueInstant", Instant.EPOCH).plus(MAX_AGE);
    }

    private Instant time(String path, Instant otherwise) {
        Node attribute = queryAssertion(path).item(0);
        return attribute == null ? otherwise : Util.parseDateTime(attribute.getNodeValue());
    }
}
