package io.diagon.chart;

import static io.diagon.chart.NodeConfigurationTest.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates, the password and the network rules of a release. */
@NeedsHelm
class SecurityTest {
    private static final String NEWEST = Render.KUBERNETES.getLast();
    private static final String COORDINATOR = "search-diagon-coordinator";

    @ParameterizedTest
    @ValueSource(strings = {"search-diagon-master", COORDINATOR, "search-diagon-data-default"})
    void securityIsOnUnlessItIsTurnedOff(String nodes) {
        assertThat(KubernetesObject.asMap(configuration(Render.of(null, NEWEST), nodes, "diagon.security")))
                .containsEntry("enabled", true)
                .doesNotContainKey("allow-insecure-network");
        assertThat(configuration(Render.with(NEWEST, "security: {enabled: false}"), nodes, "diagon.security"))
                .isEqualTo(Map.of("allow-insecure-network", true));
    }

    @Test
    void aPodGetsOnlyTheSecretsOfItsRole() {
        Render render = Render.of(null, NEWEST);
        assertThat(secrets(render.one("StatefulSet", "search-diagon-master")))
                .containsExactly("search-diagon-master-tls");
        assertThat(secrets(render.one("StatefulSet", "search-diagon-data-default")))
                .containsExactly("search-diagon-data-tls");
        assertThat(secrets(render.one("Deployment", COORDINATOR)))
                .containsExactly("search-diagon-admin", "search-diagon-coordinator-tls");
        assertThat(render.one("Pod", "search-diagon-test").text("spec.volumes"))
                .contains("key=ca.crt", "key=password")
                .doesNotContain("tls.key");
    }

    @Test
    void coordinatorsGetOnlyTheCertificateOfTheAuthorityOfClients() {
        Render render =
                Render.with(NEWEST, "security: {http: {clientCertificates: {existingSecret: staff, key: tls.crt}}}");
        assertThat(configuration(render, COORDINATOR, "diagon.security.http.client-authorities"))
                .isEqualTo("/etc/diagon-secrets/clients/ca.crt");
        assertThat(render.one("Deployment", COORDINATOR).text("spec.template.spec"))
                .contains("secretName=staff", "[{key=tls.crt, path=ca.crt}]", "mountPath=/etc/diagon-secrets/clients");
    }

    @Test
    void theJobReadsOnlyItsOwnSecrets() {
        Render render =
                Render.with(NEWEST, "security: {admin: {existingSecret: own}, certificates: {authorities: [2, 1]}}");
        assertThat(render.one("Role", "search-diagon-secrets").list("rules"))
                .filteredOn(rule -> !List.of("create").equals(rule.get("verbs")))
                .extracting(rule -> rule.get("resourceNames"))
                .containsExactly(Stream.of("ca-2", "ca-1", "master-tls", "coordinator-tls", "data-tls")
                        .map(name -> "search-diagon-" + name)
                        .toList());
    }

    @Test
    void newCertificatesRestartNoPod() {
        Render after =
                Render.with(NEWEST, "security: {certificates: {revision: 2, authorities: [1, 2], extraNames: [a.b]}}");
        assertThat(after.ofKind("StatefulSet", "Deployment"))
                .containsExactlyElementsOf(Render.of(null, NEWEST)
                        .ofKind("StatefulSet", "Deployment")
                        .toList());
    }

    @Test
    void certManagerIssuesACertificateForEachRole() {
        Render render = Render.with(
                NEWEST,
                "security: {admin: {existingSecret: own}, certificates: {source: cert-manager, "
                        + "issuerRef: {name: own}}}");
        assertThat(render.ofKind("Job", "Issuer")).isEmpty();
        assertThat(render.ofKind("Certificate")
                        .map(certificate -> certificate.text("spec.secretName")
                                + certificate.text("spec.subject.organizationalUnits")))
                .containsExactlyInAnyOrder(
                        "search-diagon-master-tls[diagon-master]",
                        "search-diagon-coordinator-tls[diagon-coordinator]",
                        "search-diagon-data-tls[diagon-data-node]");
    }

    @ParameterizedTest
    @CsvSource({"'{}', https, HTTPS, 1", "'{http: {tls: false}}', http, HTTP, 0", "'{enabled: false}', http, HTTP, 0"})
    void proxiesUseTheProtocolOfTheRestApi(String security, String port, String protocol, int policies) {
        Render render = Render.with(
                NEWEST,
                "security: " + security,
                "ingress: {enabled: true, hosts: [{host: a.b}]}",
                "route: {main: {enabled: true, parentRefs: [{name: public}]}}");
        KubernetesObject ingress = render.one("Ingress", "search-diagon");
        assertThat(render.one("Service", COORDINATOR).list("spec.ports"))
                .extracting(each -> each.get("name"))
                .containsExactly(port);
        assertThat(ingress.text("spec.rules")).contains("port={name=" + port + "}");
        assertThat(ingress.map("metadata.annotations"))
                .containsEntry("nginx.ingress.kubernetes.io/backend-protocol", protocol);
        assertThat(render.ofKind("BackendTLSPolicy")).hasSize(policies);
    }

    @Test
    void clientsAndPrometheusReachOnlyTheirOwnPorts() {
        Render render = Render.with(
                NEWEST,
                "networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}], "
                        + "metricsClients: [{podSelector: {matchLabels: {app: prometheus}}}]}");
        assertThat(portsOpenTo(render, "shop")).containsExactly(9200);
        assertThat(portsOpenTo(render, "prometheus")).containsExactlyInAnyOrder(9201, 9300, 9401);
    }

    @Test
    void portsBetweenNodesAreClosedByDefault() {
        assertThat(portsOpenTo(Render.of(null, NEWEST), "any")).containsExactlyInAnyOrder(9200, 9201, 9300, 9401);
    }

    private static Stream<Object> portsOpenTo(Render render, String app) {
        return render.ofKind("NetworkPolicy")
                .flatMap(policy -> policy.list("spec.ingress").stream())
                .filter(rule -> !rule.containsKey("from")
                        || String.valueOf(rule.get("from")).contains("app=" + app))
                .flatMap(rule -> KubernetesObject.asList(rule.get("ports")).stream())
                .map(port -> port.get("port"));
    }

    private static Stream<String> secrets(KubernetesObject workload) {
        return workload.list("spec.template.spec.volumes").stream()
                .filter(volume -> volume.containsKey("secret"))
                .map(volume -> String.valueOf(KubernetesObject.at(volume, "secret.secretName")));
    }
}
