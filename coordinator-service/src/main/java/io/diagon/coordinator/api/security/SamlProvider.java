package io.diagon.coordinator.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import io.diagon.coordinator.core.access.resources.SamlSettings;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import org.codelibs.saml2.core.authn.AuthnRequest;
import org.codelibs.saml2.core.authn.AuthnRequestParams;
import org.codelibs.saml2.core.logout.LogoutRequest;
import org.codelibs.saml2.core.logout.LogoutRequestParams;
import org.codelibs.saml2.core.settings.IdPMetadataParser;
import org.codelibs.saml2.core.settings.Saml2Settings;
import org.codelibs.saml2.core.settings.SettingsBuilder;
import org.codelibs.saml2.core.util.Constants;
import org.codelibs.saml2.core.util.Util;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * A SAML identity provider: its metadata, and the messages to and from it. May block while it fetches the metadata.
 * Thread-safe.
 */
final class SamlProvider {
    private static final Logger LOG = LoggerFactory.getLogger(SamlProvider.class);
    private static final Duration REFRESH = Duration.ofMinutes(10);
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final int TIMEOUT_MILLIS = 3000;
    private static final int MAX_METADATA_BYTES = 1 << 20;

    /**
     * The library would accept signatures by keys for encryption, fall back to other bindings, and ask for the first
     * format.
     */
    private static final String UNUSED_METADATA = "//md:KeyDescriptor[@use = 'encryption'] | //md:NameIDFormat"
            + " | //md:*[@Binding != '" + Constants.BINDING_HTTP_REDIRECT + "']";

    final SamlSettings settings;

    /** The assertion consumer service of Dashboards. */
    private final URI consumer;

    private final @Nullable PrivateKey key;
    private final @Nullable URL metadataUrl;
    private final DefaultResourceRetriever http;
    private @Nullable Saml2Settings metadata;
    private String metadataXml = "";
    private long nextFetch = System.nanoTime();

    // The library reuses the parsers of decrypted assertions. Each would keep all names that it has ever read.
    static {
        System.setProperty("jdk.xml.resetSymbolTable", "true");
        System.setProperty("org.apache.xml.security.parser.pool-size", "1");
    }

    /** Connects to nothing yet. Fails with status 400 if the settings are invalid. */
    SamlProvider(SamlSettings settings) {
        this.settings = settings;
        String url = settings.get("idp.metadata_url");
        metadataUrl = url.isEmpty() ? null : TrustedServers.url(url);
        try {
            consumer =
                    URI.create(settings.get("kibana_url").replaceFirst("/$", "") + "/_opendistro/_security/saml/acs");
            var _ = consumer.toURL();
            var _ = Pattern.compile(settings.get("roles_separator"));
            key = TrustedServers.pem(
                            settings.get("sp.signature_private_key_filepath"), settings.get("sp.signature_private_key"))
                    .map(pem -> pem.getPrivateKey(settings.values().get("sp.signature_private_key_password")))
                    .orElse(null);
            if (key != null && !key.getAlgorithm().equals("RSA")) {
                throw new IllegalArgumentException("the private key must be an RSA key");
            }
            http = new DefaultResourceRetriever(
                    TIMEOUT_MILLIS,
                    TIMEOUT_MILLIS,
                    MAX_METADATA_BYTES,
                    true,
                    TrustedServers.tls(
                            settings.get("idp.pemtrustedcas_filepath"), settings.get("idp.pemtrustedcas_content")));
            if (metadataUrl == null) {
                load();
            }
        } catch (IOException | GeneralSecurityException | RuntimeException invalid) {
            throw SearchException.invalid("the saml authenticator is invalid: " + invalid);
        }
    }

    /** The {@code WWW-Authenticate} header from which Dashboards learns where to send the browser. */
    String challenge() {
        Saml2Settings known = metadata();
        // Without a logout at the provider, the next login would need no password.
        String force = settings.get("sp.forceAuthn");
        boolean isForced = force.isEmpty() ? known.getIdpSingleLogoutServiceUrl() == null : Boolean.parseBoolean(force);
        AuthnRequest request = new AuthnRequest(known, new AuthnRequestParams(isForced, false, true));
        return "X-Security-IdP realm=\"Diagon Search\" location=\"%s\" requestId=\"%s\""
                .formatted(
                        redirect(known.getIdpSingleSignOnServiceUrl(), request.getAuthnRequestXml()), request.getId());
    }

    /** Null if the provider has no logout. */
    @Nullable
    String logoutUrl(LogoutRequestParams session) {
        Saml2Settings known = metadata();
        URL service = known.getIdpSingleLogoutServiceUrl();
        return service == null ? null : redirect(service, new LogoutRequest(known, session).getLogoutRequestXml());
    }

    /**
     * See {@link SamlAssertion#verify}.
     *
     * @param endpoint where Dashboards has received the response. The caller has no login, so it cannot name another
     *     service
     */
    SamlAssertion verify(String metadataXml, String response, String requestId, String endpoint) throws IOException {
        String recipient = (endpoint.isEmpty() ? consumer : consumer.resolve(endpoint)).toString();
        if (!List.of(consumer.toString(), consumer + "/idpinitiated").contains(recipient)) {
            throw new IllegalArgumentException("acsEndpoint does not belong to kibana_url [" + recipient + "]");
        }
        return SamlAssertion.verify(parse(metadataXml), recipient, response, requestId.isEmpty() ? null : requestId);
    }

    /**
     * The binding HTTP-Redirect. The library's encoder leaves the native memory of its deflater to the garbage
     * collector.
     */
    private String redirect(URL service, String xml) {
        String query;
        try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
                InputStream deflated =
                        new DeflaterInputStream(new ByteArrayInputStream(xml.getBytes(UTF_8)), deflater)) {
            query = "SAMLRequest=" + Util.urlEncoder(Util.base64encoder(deflated.readAllBytes()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (key != null) {
            String algorithm = settings.values().getOrDefault("sp.signature_algorithm", Constants.RSA_SHA256);
            query += "&SigAlg=" + Util.urlEncoder(algorithm);
            query += "&Signature=" + Util.urlEncoder(Util.base64encoder(Util.sign(query, key, algorithm)));
        }
        return service + (service.getQuery() == null ? "?" : "&") + query;
    }

    /** The last metadata stays in use while its source fails. */
    private synchronized Saml2Settings metadata() {
        if (System.nanoTime() - nextFetch >= 0) {
            try {
                load();
            } catch (IOException | RuntimeException failure) {
                LOG.warn("the SAML metadata cannot be read: {}", failure.toString());
            }
            nextFetch = System.nanoTime() + (metadata == null ? RETRY : REFRESH).toNanos();
        }
        if (metadata == null) {
            throw new SearchException(
                    ErrorCode.LOGIN_UNAVAILABLE,
                    "the SAML metadata cannot be read; the log of the coordinator says why");
        }
        return metadata;
    }

    /** The text of the metadata, for a {@link #verify} in another process. */
    synchronized String metadataXml() {
        var _ = metadata();
        return metadataXml;
    }

    private synchronized void load() throws IOException {
        String xml = fetch();
        metadata = parse(xml);
        metadataXml = xml;
    }

    private String fetch() throws IOException {
        if (metadataUrl != null) {
            return http.retrieveResource(metadataUrl).getContent();
        }
        String file = settings.get("idp.metadata_file");
        if (file.isEmpty()) {
            return settings.get("idp.metadata_content");
        }
        try (InputStream content = Files.newInputStream(Path.of(file))) {
            return new String(content.readNBytes(MAX_METADATA_BYTES), UTF_8);
        }
    }

    private Saml2Settings parse(String text) throws IOException {
        Document xml = Util.loadXML(text.replace("\uFEFF", "").strip()); // Entra ID sends a byte order mark
        if (xml == null) {
            throw new IOException("the metadata is no XML of at most [" + MAX_METADATA_BYTES + "] bytes");
        }
        NodeList unused = Util.query(xml, UNUSED_METADATA);
        IntStream.range(0, unused.getLength())
                .mapToObj(unused::item)
                .toList()
                .forEach(node -> node.getParentNode().removeChild(node));
        Map<String, Object> values = new HashMap<>(IdPMetadataParser.parseXML(xml, settings.get("idp.entity_id")));
        values.put(SettingsBuilder.STRICT_PROPERTY_KEY, true);
        values.put(SettingsBuilder.SP_ENTITYID_PROPERTY_KEY, settings.get("sp.entity_id"));
        values.put(SettingsBuilder.SP_ASSERTION_CONSUMER_SERVICE_URL_PROPERTY_KEY, consumer.toString());
        values.put(SettingsBuilder.SP_PRIVATEKEY_PROPERTY_KEY, key);
        values.put(SettingsBuilder.SECURITY_REJECT_UNSOLICITED_RESPONSES_WITH_INRESPONSETO, true);
        values.put(SettingsBuilder.SECURITY_REJECT_DEPRECATED_ALGORITHM, true);
        // Keycloak sends an attribute for each role.
        values.put(SettingsBuilder.SECURITY_ALLOW_REPEAT_ATTRIBUTE_NAME_PROPERTY_KEY, true);
        Saml2Settings parsed = new SettingsBuilder().fromValues(values).build();
        if (!parsed.checkSettings().isEmpty()) {
            throw new IOException("the metadata needs idp.entity_id, with a certificate and the binding HTTP-Redirect "
                    + parsed.checkSettings());
        }
        return parsed;
    }
}
