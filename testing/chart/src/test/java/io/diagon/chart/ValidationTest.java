package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Repository;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The chart rejects values that contradict each other, with a message that says what to do. */
@NeedsHelm
class ValidationTest {
    /** The messages that need an installed release, which a render without a cluster does not have. */
    private static final String NEEDS_CLUSTER = "but this cluster ";

    static Stream<Arguments> contradictions() {
        return Stream.of(
                Arguments.of("notifications: null", "not with --reuse-values"),
                Arguments.of("master: {replicas: 2}", "set 1, 3 or 5"),
                Arguments.of(
                        "master: {podDisruptionBudget: {maxUnavailable: 2}}", "a majority of the masters must stay"),
                Arguments.of("master: {persistence: {existingClaim: a}}", "set master.replicas to 1"),
                Arguments.of("coordinator: {replicas: 0}", "there would be no REST API"),
                Arguments.of(
                        "coordinator: {autoscaling: {enabled: true, minReplicas: 9, maxReplicas: 3}}",
                        "lower minReplicas or raise maxReplicas"),
                Arguments.of(
                        "coordinator: {autoscaling: {enabled: true, targetCPUUtilizationPercentage: 0}}",
                        "has no metric"),
                Arguments.of(
                        "{defaultResources: {coordinator: null}, coordinator: {autoscaling: {enabled: true}}}",
                        "set coordinator.resources.requests.cpu"),
                Arguments.of("coordinator: {drainSeconds: 60}", "must be less than terminationGracePeriodSeconds"),
                Arguments.of("coordinator: {service: {nodePort: 30000}}", "nodePort needs"),
                Arguments.of("coordinator: {service: {externalTrafficPolicy: Local}}", "externalTrafficPolicy needs"),
                Arguments.of("dataNodeGroups: {default: {enabled: false}}", "there is no data node"),
                Arguments.of("dataNodeGroups: {default: {replicas: 0}}", "there is no data node"),
                Arguments.of(
                        "dataNode: {persistence: {enabled: false}}", "acknowledgeDataLossWithoutPersistence if you"),
                Arguments.of(
                        "dataNodeGroups: {default: {persistence: {existingClaim: a}}}",
                        "create one group for each claim"),
                Arguments.of("dataNodeGroups: {default: {zone: a}}", "add a group in another zone"),
                Arguments.of("dataNodeGroups: {b: {zone: a}}", "set zone in all or in none"),
                Arguments.of("config: {common: {diagon.search.timeout: 3s}}", "config.common has the dotted key"),
                Arguments.of("snapshots: {enabled: true}", "set snapshots.repository.settings.bucket"),
                Arguments.of("snapshots: {enabled: true, repository: {type: fs}}", "set snapshots.existingClaim"),
                Arguments.of(
                        "snapshots: {enabled: true, repository: {settings: {bucket: a, readonly: true}}}",
                        "set snapshots.policy.enabled to false"),
                Arguments.of("remoteStore: {enabled: true}", "set remoteStore.repository.settings.bucket"),
                Arguments.of("remoteStore: {enabled: true, repository: {type: fs}}", "set remoteStore.existingClaim"),
                Arguments.of(
                        "remoteStore: {enabled: true, repository: {settings: {readonly: true}}}",
                        "every upload would fail"),
                Arguments.of(
                        "{remoteStore: {enabled: true, existingSecret: a}, "
                                + "snapshots: {enabled: true, existingSecret: b}}",
                        "use one Secret"),
                Arguments.of(
                        "{remoteStore: {enabled: true, name: backup}, snapshots: {enabled: true, existingClaim: a}}",
                        "choose another name"),
                Arguments.of(
                        "{remoteStore: {enabled: true, existingClaim: a}, "
                                + "snapshots: {enabled: true, existingClaim: a}}",
                        "have the same claim"),
                Arguments.of(
                        "searchNodes: {enabled: true, autoscaling: {enabled: true, minReplicas: 11}}",
                        "searchNodes.autoscaling.minReplicas (11)"),
                Arguments.of("ingress: {enabled: true}", "set ingress.hosts"),
                Arguments.of("ingress: {enabled: true, hosts: [{host: a.b}, {host: a.b}]}", "a.b/ twice"),
                Arguments.of("route: {main: {enabled: true}}", "set route.main.parentRefs"),
                Arguments.of(
                        "monitoring: {serviceMonitor: {enabled: true}, podMonitor: {enabled: true}}",
                        "enable one of them"),
                Arguments.of("security: {certificates: {source: existing}}", "needs a Secret for each role"),
                Arguments.of("security: {certificates: {existingSecrets: {master: a}}}", "source to existing"),
                Arguments.of("security: {certificates: {issuerRef: {name: a}}}", "source to cert-manager"),
                Arguments.of("security: {http: {tls: false, existingSecret: a}}", "needs security.http.tls"),
                Arguments.of(
                        "security: {http: {tls: false, clientCertificates: {existingSecret: a}}}",
                        "clientCertificates needs security.http.tls"),
                Arguments.of("security: {http: {existingSecret: a}}", "set security.http.hostname"),
                Arguments.of("rbac: {create: false}", "the Job that creates Secrets needs rbac.create"),
                Arguments.of("image: {tag: latest}", "set a version"),
                Arguments.of("nameOverride: a.b", "set fullnameOverride"),
                Arguments.of("rbac: {create: false, readNodes: true}", "rbac.readNodes needs rbac.create"));
    }

    @ParameterizedTest
    @MethodSource("contradictions")
    void rejectsContradictions(String values, String message) {
        assertThatThrownBy(() -> Render.with("1.35.0", values))
                .hasMessageContaining("These values contradict each other")
                .hasMessageContaining(message);
    }

    @Test
    void reportsAllProblemsAtOnce() {
        assertThatThrownBy(() -> Render.with("1.35.0", "master: {replicas: 4}", "coordinator: {replicas: 0}"))
                .hasMessageContaining("master.replicas is 4")
                .hasMessageContaining("coordinator.replicas is 0");
    }

    @Test
    void everyMessageHasATest() {
        String messages = contradictions()
                .map(test -> messageOf(String.valueOf(test.get()[0])))
                .collect(Collectors.joining());
        String template = Repository.read(Repository.CHART.resolve("templates/_validate.tpl"));
        Matcher formats = Pattern.compile("append \\$problems \\(?(?:printf )?\"([^\"]+)\"")
                .matcher(template);
        assertThat(formats.results().map(format -> format.group(1)).filter(format -> !format.contains(NEEDS_CLUSTER)))
                .isNotEmpty()
                .allSatisfy(format -> {
                    String message = Arrays.stream(format.split("%[a-z]"))
                            .map(Pattern::quote)
                            .collect(Collectors.joining(".*"));
                    assertThat(Pattern.compile(message).matcher(messages).find())
                            .as("a test for: %s", format)
                            .isTrue();
                });
    }

    private static String messageOf(String values) {
        try {
            return Render.with("1.35.0", values).text();
        } catch (RuntimeException rejection) {
            return String.valueOf(rejection.getMessage());
        }
    }
}
