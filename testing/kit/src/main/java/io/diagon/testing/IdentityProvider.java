package io.diagon.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.xml.crypto.dsig.CanonicalizationMethod;
import javax.xml.crypto.dsig.DigestMethod;
import javax.xml.crypto.dsig.Reference;
import javax.xml.crypto.dsig.SignatureMethod;
import javax.xml.crypto.dsig.Transform;
import javax.xml.crypto.dsig.XMLSignatureFactory;
import javax.xml.crypto.dsig.dom.DOMSignContext;
import javax.xml.crypto.dsig.keyinfo.KeyInfoFactory;
import javax.xml.crypto.dsig.spec.C14NMethodParameterSpec;
import javax.xml.crypto.dsig.spec.TransformParameterSpec;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

/** Writes the messages of a SAML identity provider with the JDK alone, so it shares no library with the coordinator. */
public final class IdentityProvider {
    /** Where Dashboards receives responses. */
    public static final String CONSUMER = "https://dashboards.test/base/_opendistro/_security/saml/acs";

    private final String key;
    private final Certificate certificate;

    /** Creates an RSA key in the directory. */
    public IdentityProvider(Path directory) {
        String name = directory.resolve(UUID.randomUUID().toString()).toString();
        Tools.run(Map.of(), List.of("openssl", "genrsa", "-out", name + ".key", "2048"));
        Tools.run(
                Map.of(), List.of("openssl", "req", "-x509", "-subj", "/CN=idp", "-key", name + ".key", "-out", name));
        key = Repository.read(Path.of(name + ".key"));
        certificate = unchecked(() -> CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(Path.of(name)))));
    }

    /** In PEM. */
    public String privateKey() {
        return key;
    }

    /** Verifies the signatures of this provider. */
    public Certificate certificate() {
        return certificate;
    }

    /** The settings of an authenticator that trusts this provider. The caller may change them. */
    public Map<String, Object> settings() {
        String metadata = """
            <EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:idp">
            <IDPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">
            <KeyDescriptor use="signing"><KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#">
            <X509Data><X509Certificate>%s</X509Certificate></X509Data></KeyInfo></KeyDescriptor>
            <SingleLogoutService Binding="%2$s" Location="https://idp.test/out"/>
            <SingleSignOnService Binding="%2$s" Location="https://idp.test/in"/>
            </IDPSSODescriptor></EntityDescriptor>""".formatted(
                base64(unchecked(certificate::getEncoded)), "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect");
        return new HashMap<>(Map.of(
                "idp.entity_id",
                "urn:idp",
                "idp.metadata_content",
                metadata,
                "sp",
                Map.of("entity_id", "urn:search"),
                "kibana_url",
                "https://dashboards.test/base/",
                "roles_key",
                "Role"));
    }

    /** A new assertion without a signature, for the user {@code ann.lee} and the request {@code asked}. */
    public static String assertion() {
        Instant now = Instant.now();
        return """
            <Assertion xmlns="urn:oasis:names:tc:SAML:2.0:assertion" ID="_%s" Version="2.0" IssueInstant="%2$s">\
            <Issuer>urn:idp</Issuer><Subject><NameID>ann.lee</NameID>\
            <SubjectConfirmation Method="urn:oasis:names:tc:SAML:2.0:cm:bearer">\
            <SubjectConfirmationData NotOnOrAfter="%3$s" Recipient="%4$s" InResponseTo="asked"/>\
            </SubjectConfirmation></Subject><Conditions NotOnOrAfter="%3$s" NotBefore="%2$s">\
            <AudienceRestriction><Audience>urn:search</Audience></AudienceRestriction></Conditions>\
            <AuthnStatement AuthnInstant="%2$s" SessionIndex="session-7">\
            <AuthnContext><AuthnContextClassRef>urn:password</AuthnContextClassRef></AuthnContext></AuthnStatement>\
            <AttributeStatement><Attribute Name="Role"><AttributeValue>sales</AttributeValue></Attribute>\
            <Attribute Name="Role"><AttributeValue>cn=a,o=b</AttributeValue></Attribute>\
            <Attribute Name="mail"><AttributeValue>ann@example.com</AttributeValue></Attribute>\
            </AttributeStatement></Assertion>""".formatted(UUID.randomUUID(), now, now.plusSeconds(300), CONSUMER);
    }

    /** A new response without a signature. */
    public static String response(String assertions) {
        return """
            <p:Response xmlns:p="urn:oasis:names:tc:SAML:2.0:protocol" ID="_%s" Version="2.0" IssueInstant="%s" \
            InResponseTo="asked"><Issuer xmlns="urn:oasis:names:tc:SAML:2.0:assertion">urn:idp</Issuer>\
            <p:Status><p:StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:Success"/></p:Status>\
            %s</p:Response>""".formatted(UUID.randomUUID(), Instant.now(), assertions);
    }

    /** The body that Dashboards sends to {@code authtoken}. */
    public static String exchange(String response) {
        return "{\"RequestId\": \"asked\", \"SAMLResponse\": \"" + base64(response.getBytes(UTF_8)) + "\"}";
    }

    /** Signs an assertion or a response. */
    public String sign(String xml) {
        return unchecked(() -> {
            Element root = DocumentBuilderFactory.newDefaultNSInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(xml)))
                    .getDocumentElement();
            root.setIdAttribute("ID", true);
            XMLSignatureFactory parts = XMLSignatureFactory.getInstance();
            KeyInfoFactory keys = parts.getKeyInfoFactory();
            Reference reference = parts.newReference(
                    "#" + root.getAttribute("ID"),
                    parts.newDigestMethod(DigestMethod.SHA256, null),
                    List.of(
                            parts.newTransform(Transform.ENVELOPED, (TransformParameterSpec) null),
                            parts.newTransform(CanonicalizationMethod.EXCLUSIVE, (TransformParameterSpec) null)),
                    null,
                    null);
            PrivateKey own = KeyFactory.getInstance("RSA")
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key.replaceAll("-----.*", ""))));
            parts.newXMLSignature(
                            parts.newSignedInfo(
                                    parts.newCanonicalizationMethod(
                                            CanonicalizationMethod.EXCLUSIVE, (C14NMethodParameterSpec) null),
                                    parts.newSignatureMethod(SignatureMethod.RSA_SHA256, null),
                                    List.of(reference)),
                            keys.newKeyInfo(List.of(keys.newX509Data(List.of(certificate)))))
                    .sign(new DOMSignContext(own, root, root.getFirstChild().getNextSibling()));
            StringWriter text = new StringWriter();
            TransformerFactory.newDefaultInstance()
                    .newTransformer()
                    .transform(new DOMSource(root), new StreamResult(text));
            return text.toString().replaceFirst("<\\?xml.*?>", "");
        });
    }

    /**
     * Encrypts an assertion for the owner of this key.
     *
     * @param hasOaep false: the padding of RSA 1.5
     */
    public String encrypt(String assertion, boolean hasOaep) {
        return unchecked(() -> {
            SecretKey secret = KeyGenerator.getInstance("AES").generateKey();
            Cipher rsa =
                    hasOaep ? Cipher.getInstance("RSA/ECB/OAEPPadding") : Cipher.getInstance("RSA/ECB/PKCS1Padding");
            rsa.init(Cipher.WRAP_MODE, certificate.getPublicKey());
            Cipher aes = Cipher.getInstance("AES/GCM/NoPadding");
            aes.init(Cipher.ENCRYPT_MODE, secret);
            return """
                <EncryptedAssertion xmlns="urn:oasis:names:tc:SAML:2.0:assertion">\
                <EncryptedData xmlns="%1$s" Type="%1$sElement">\
                <EncryptionMethod Algorithm="http://www.w3.org/2009/xmlenc11#aes256-gcm"/>\
                <d:KeyInfo xmlns:d="http://www.w3.org/2000/09/xmldsig#"><EncryptedKey>\
                <EncryptionMethod Algorithm="%1$s%2$s"/><CipherData><CipherValue>%3$s</CipherValue></CipherData>\
                </EncryptedKey></d:KeyInfo><CipherData><CipherValue>%4$s</CipherValue></CipherData>\
                </EncryptedData></EncryptedAssertion>""".formatted(
                            "http://www.w3.org/2001/04/xmlenc#",
                            hasOaep ? "rsa-oaep-mgf1p" : "rsa-1_5",
                            base64(rsa.wrap(secret)),
                            base64(aes.getIV()) + base64(aes.doFinal(assertion.getBytes(UTF_8))));
        });
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
