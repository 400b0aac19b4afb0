package io.diagon.cluster.tests;

import static io.grpc.Status.Code.PERMISSION_DENIED;
import static io.grpc.Status.Code.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.security.SecurityChange;
import io.diagon.testing.Certificates;
import io.diagon.testing.IdentityProvider;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A cluster with security, which it gets after its data in the full suite: the roles of certificates, their rotation,
 * and users that all coordinators know.
 */
@TestMethodOrder(OrderAnnotation.class)
class MutualTlsTest {
    private static final String INDEX = """
        {"settings": {"number_of_shards": 2, "auto_expand_replicas": "0-1"}, \
        "mappings": {"properties": {"parity": {"type": "keyword"}, "value": {"type": "long"}}}}""";
    private static final List<String> ROLES = List.of("master", "coordinator", "data-node");
    private static final List<String> NODES =
            List.of("master-0", "master-1", "master-2", "data-node-0", "data-node-1", "coordinator-0", "coordinator-1");
    private static final Empty EMPTY = Empty.getDefaultInstance();

    @TempDir
    private static Path otherCluster;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start() throws Exception {
        cluster = Suite.isFull() ? LocalCluster.start(3, 2) : LocalCluster.startSecure(1, "--coordinators", "2");
        cluster.rest().put("/old", INDEX);
        cluster.rest().put("/old/_doc/1", "{}");
        if (Suite.isFull()) {
            cluster = cluster.restartSecure();
        }
        rest = cluster.rest();
        Certificates.issue(otherCluster);
        awaitGreen();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void awaitGreen() {
        rest.get("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=120s");
    }

    @Test
    @Order(1)
    @Tag("full")
    void theDataOfTheInsecureClusterIsThere() {
        Poll.until(
                "the shards are open",
                () -> rest.get("/old/_doc/1").get("found").asBoolean());
    }

    @Test
    @Order(1)
    void aCoordinatorGetsTheStatisticsOfAllNodes() {
        JsonNode stats = rest.get("/_nodes/stats/jvm");
        assertThat(stats.at("/_nodes/failed").asInt(-1)).isZero();
        assertThat(stats.get("nodes"))
                .allMatch(node -> node.at("/jvm/mem/heap_used_in_bytes").asLong(0) > 0);
        assertThat(rest.get("/_nodes/stats/transport").get("nodes")).allSatisfy(node -> {
            assertThat(node.at("/transport/rx_size_in_bytes").asLong()).isPositive();
            assertThat(node.at("/transport/tx_count").asLong()).isPositive();
        });
        assertThat(rest.get("/_nodes/data-node-0/stats/transport")
                        .findPath("server_open")
                        .asInt())
                .isPositive();
        assertThat(rest.get("/_nodes/stats?level=shards").get("nodes"))
                .allMatch(node -> node.at("/indices/shards").isObject());
        assertThat(rest.get("/_nodes").get("nodes"))
                .allMatch(node -> node.at("/settings/path").has("home"));
        assertThat(rest.get("/_nodes/usage").get("nodes")).hasSameSizeAs(stats.get("nodes"));
        assertThat(rest.get("/_cluster/stats").at("/nodes/jvm/versions/0/count").asInt())
                .isEqualTo(stats.get("nodes").size());
        assertThat(rest.get("/_cat/nodes?format=json&bytes=b&h=heap.max"))
                .allMatch(node -> node.path("heap.max").asString("").matches("[1-9]\\d+"));
    }

    @Test
    @Order(1)
    void onlyMastersSpeakRaft() {
        assertThat(admitted("master-0", "raft", "ratis.grpc.RaftServerProtocolService/unknown", EMPTY))
                .containsExactly("master");
    }

    @Test
    @Order(1)
    void aDataNodeTakesEachCallFromOneRole() {
        Map.of(
                        "ShardSearchService/Query", "coordinator",
                        "ShardWriteService/Bulk", "coordinator",
                        "ShardWriteService/Get", "coordinator",
                        "ShardAdminService/Stats", "coordinator",
                        "ShardAdminService/CheckDefinition", "master",
                        "ReplicationService/Replicate", "data-node")
                .forEach((method, role) -> assertThat(admitted("data-node-0", "grpc", "diagon.v1." + method, EMPTY))
                        .as(method)
                        .containsExactly(role));
    }

    @Test
    @Order(1)
    void aMasterTakesEachCommandFromTheRoleThatNeedsIt() {
        ClusterCommand.Builder command = ClusterCommand.newBuilder();
        assertThat(admittedByMaster(
                        "Execute",
                        command.setDeleteIndex(DeleteIndexCommand.getDefaultInstance())
                                .build()))
                .containsExactly("coordinator");
        assertThat(admittedByMaster(
                        "Execute",
                        command.setChangeSecurity(SecurityChange.getDefaultInstance())
                                .build()))
                .containsExactly("coordinator");
        assertThat(admittedByMaster(
                        "WatchState",
                        WatchStateRequest.newBuilder().setSecurityVersion(0).build()))
                .containsExactly("coordinator");
        assertThat(admittedByMaster("WatchState", EMPTY)).containsExactly("coordinator", "data-node");
        assertThat(admittedByMaster(
                        "Register",
                        RegisterRequest.newBuilder()
                                .setNode(Node.newBuilder().addRoles(NodeRole.DATA))
                                .build()))
                .containsExactly("data-node");
    }

    private static List<String> admittedByMaster(String method, Message request) {
        return admitted("master-0", "grpc", "diagon.v1.MasterService/" + method, request);
    }

    /**
     * The roles whose call passes TLS and the check of roles. Fails if a client without a certificate of this cluster
     * does.
     */
    private static List<String> admitted(String node, String port, String method, Message request) {
        List<ChannelCredentials> strangers = new ArrayList<>(
                List.of(InsecureChannelCredentials.create(), trusting().build()));
        ROLES.forEach(role -> strangers.add(identity(otherCluster.resolve(role))));
        assertThat(strangers)
                .extracting(stranger -> call(node, port, stranger, method, request))
                .containsOnly(UNAVAILABLE);
        return ROLES.stream()
                .filter(role -> !List.of(UNAVAILABLE, PERMISSION_DENIED)
                        .contains(
                                call(node, port, identity(cluster.certificates().resolve(role)), method, request)))
                .toList();
    }

    private static TlsChannelCredentials.Builder trusting() {
        try {
            return TlsChannelCredentials.newBuilder()
                    .trustManager(cluster.certificates().resolve("ca/tls.crt").toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like that of a node, this key manager sends its certificate even if the server names other authorities. */
    private static ChannelCredentials identity(Path directory) {
        try {
            AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
            keys.updateIdentityCredentials(
                    directory.resolve("tls.crt").toFile(),
                    directory.resolve("tls.key").toFile());
            return trusting().keyManager(keys).build();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Status.Code call(
            String node, String port, ChannelCredentials credentials, String name, Message request) {
        MethodDescriptor.Marshaller<Message> messages = ProtoUtils.marshaller(EMPTY);
        var method = MethodDescriptor.newBuilder(messages, messages)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", cluster.port(node, port), credentials)
                .overrideAuthority("diagon-" + node.replaceAll("-\\d+$", ""))
                .build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofSeconds(30)), request);
            return Status.Code.OK;
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    @Order(2)
    void theOtherCoordinatorKnowsUsersScrollsAndTasks() {
        rest.put(
                "/_plugins/_security/api/internalusers/reader",
                "{\"password\": \"correct horse\", \"opendistro_security_roles\": [\"readall_and_monitor\"]}");
        RestClient other = reader("coordinator-1");
        Poll.until(
                "it knows the user and both coordinators",
                () -> other.get("/_tasks?actions=*lists").get("nodes").size() == 2);
        String scroll = reader("coordinator-0")
                .get("/old/_search?scroll=1m")
                .get("_scroll_id")
                .asString();
        other.post("/_search/scroll", "{\"scroll_id\": \"" + scroll + "\"}");
    }

    @Test
    @Order(2)
    @Tag("full")
    void aSamlAssertionLogsInOnOnlyOneCoordinator() {
        IdentityProvider provider = new IdentityProvider(otherCluster);
        rest.ok("PATCH", "/_plugins/_security/api/securityconfig", """
            [{"op": "add", "path": "/config/dynamic/authc/sso", "value": {"authentication_backend": {"type": "noop"},
              "http_authenticator": {"type": "saml", "config": %s}}}]""".formatted(
                        JsonMapper.shared().writeValueAsString(provider.settings())));
        List<RestClient> both = List.of(reader("coordinator-0"), reader("coordinator-1"));
        String path = "/_plugins/_security/api/authtoken";
        Supplier<String> login =
                () -> IdentityProvider.exchange(IdentityProvider.response(provider.sign(IdentityProvider.assertion())));
        both.forEach(one -> Poll.until(
                "it knows the provider",
                () -> one.send("POST", path, login.get()).status() == 200));
        for (int round = 0; round < 5; round++) {
            String body = login.get();
            assertThat(both.stream()
                            .map(one -> CompletableFuture.supplyAsync(
                                    () -> one.send("POST", path, body).status(), Thread::startVirtualThread))
                            .toList())
                    .map(CompletableFuture::join)
                    .containsExactlyInAnyOrder(200, 401);
            assertThat(both).allMatch(one -> one.send("POST", path, body).status() == 401);
        }
    }

    private static RestClient reader(String coordinator) {
        return new RestClient(
                "https://127.0.0.1:" + cluster.port(coordinator, "http"),
                new RestClient.Login(cluster.admin().tls(), "reader", "correct horse"));
    }

    /**
     * All nodes trust the new authority before any of them uses it. Then nodes restart, so that they need new
     * connections.
     */
    @Test
    @Order(3)
    @Tag("full")
    void noRequestFailsWhileTheAuthorityAndAllCertificatesAreReplaced() throws Exception {
        Path authority = cluster.certificates().resolve("ca");
        Path retired = Files.createDirectory(otherCluster.resolve("old"));
        for (String file : List.of("tls.crt", "tls.key")) {
            Files.copy(cluster.certificates().resolve("master/" + file), retired.resolve(file));
        }
        String next = Files.readString(otherCluster.resolve("ca/tls.crt"));
        Files.writeString(authority.resolve("ca.crt"), Files.readString(authority.resolve("ca.crt")) + next);
        rest = new RestClient(rest.base(), cluster.admin());
        rest.put("/load", INDEX);
        awaitGreen();
        VerifiedLoad load = new VerifiedLoad(rest, "load", "", 1);
        try (load) {
            renew(load);
            for (String file : List.of("tls.crt", "tls.key")) {
                Files.copy(
                        otherCluster.resolve("ca/" + file),
                        authority.resolve(file),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            renew(load);
            Files.writeString(authority.resolve("ca.crt"), next);
            renew(load);
            for (String node : List.of("master-0", "data-node-0")) {
                cluster.stopNode(node);
                cluster.startNodes(node);
                awaitGreen();
                load.awaitMore(10);
            }
        }
        System.out.println(load.verify());
        reader("coordinator-1").get("/old/_doc/1");
        Map.of("grpc", "data-node-1", "raft", "master-1").forEach((port, node) -> {
            assertThat(call(node, port, identity(retired), "a/b", EMPTY)).isEqualTo(UNAVAILABLE);
            assertThat(call(node, port, identity(cluster.certificates().resolve("master")), "a/b", EMPTY))
                    .isEqualTo(Status.Code.UNIMPLEMENTED);
        });
    }

    /** Issues new certificates, and waits until every node has loaded its own. */
    private static void renew(VerifiedLoad load) throws Exception {
        List<Integer> before =
                NODES.stream().map(node -> cluster.log(node).length()).toList();
        Certificates.issue(cluster.certificates());
        for (String node : NODES) {
            Poll.until(
                    node + " has loaded them",
                    () -> cluster.log(node)
                            .substring(before.get(NODES.indexOf(node)))
                            .contains("loaded new transport certificates"));
        }
        load.awaitMore(10);
    }

    @Test
    @Order(4)
    @Tag("full")
    void usersSurviveTheLossOfAllNodes() {
        cluster = cluster.restartSecure();
        Poll.until(
                "the user reads",
                () -> reader("coordinator-0").get("/old/_doc/1").get("found").asBoolean());
    }
}
