package io.diagon.cluster.tests;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.diagon.cluster.BuildVersion;
import io.diagon.testing.RestClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;

/**
 * A cluster of Docker containers with the images of {@code make images}: one master, data nodes, one coordinator,
 * without security.
 */
final class ContainerCluster implements AutoCloseable {
    private static final String TAG = System.getProperty("diagon.images.tag", BuildVersion.CURRENT);
    private static final int HTTP = 9200;
    /** The same JVM options as in {@link LocalCluster}. */
    private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final Network network = Network.newNetwork();
    private final Map<String, GenericContainer<?>> containers = new HashMap<>();
    private final RestClient rest;

    ContainerCluster(int dataNodes) {
        add(
                "master-0",
                image("master"),
                9300,
                "--diagon.raft.peers=master-0@master-0:9302:9301",
                "--diagon.settings.[cluster.routing.allocation.disk.threshold_enabled]=false");
        for (int i = 0; i < dataNodes; i++) {
            add("data-node-" + i, image("datanode"), 9401, "--diagon.masters=master-0:9301");
        }
        GenericContainer<?> coordinator = add(
                "coordinator-0",
                image("coordinator"),
                HTTP,
                "--diagon.masters=master-0:9301",
                "--diagon.master-http=http://master-0:9300");
        rest = new RestClient("http://" + coordinator.getHost() + ":" + coordinator.getMappedPort(HTTP));
    }

    /** Why this machine cannot run such a cluster, or empty if it can. */
    static Optional<String> missing() {
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            return Optional.of("no Docker daemon");
        }
        DockerClient docker = DockerClientFactory.instance().client();
        return List.of("master", "datanode", "coordinator").stream()
                .map(ContainerCluster::image)
                .filter(image ->
                        docker.listImagesCmd().withReferenceFilter(image).exec().isEmpty())
                .findFirst()
                .map(image -> "no image " + image + ", which make images builds");
    }

    RestClient rest() {
        return rest;
    }

    /** Disconnects a node from the network. */
    void disconnect(String node) {
        docker().disconnectFromNetworkCmd()
                .withNetworkId(network.getId())
                .withContainerId(containers.get(node).getContainerId())
                .exec();
    }

    void connect(String node) {
        docker().connectToNetworkCmd()
                .withNetworkId(network.getId())
                .withContainerId(containers.get(node).getContainerId())
                .withContainerNetwork(new ContainerNetwork().withAliases(node))
                .exec();
    }

    static String image(String name) {
        return "diagon-" + name + ":" + TAG;
    }

    private static DockerClient docker() {
        return DockerClientFactory.instance().client();
    }

    /** Adds a container without privileges and with a read-only root file system, as on Kubernetes. */
    private GenericContainer<?> add(String name, String image, int port, String... arguments) {
        Map<String, String> volumes = Map.of("/tmp", "rw", "/var/lib/diagon", "rw,uid=10001,gid=10001");
        String[] command = new String[arguments.length + 3];
        command[0] = "--diagon.node.name=" + name;
        command[1] = "--diagon.node.host=" + name;
        command[2] = "--diagon.security.allow-insecure-network=true";
        System.arraycopy(arguments, 0, command, 3, arguments.length);
        GenericContainer<?> container = new GenericContainer<>(image)
                .withImagePullPolicy(any -> false)
                .withNetwork(network)
                .withNetworkAliases(name)
                .withTmpFs(volumes)
                .withEnv("JDK_JAVA_OPTIONS", JVM_OPTIONS)
                .withExposedPorts(port)
                .withCreateContainerCmdModifier(create -> create.getHostConfig()
                        .withReadonlyRootfs(true)
                        .withMemory(768L << 20)
                        .withCapDrop(com.github.dockerjava.api.model.Capability.ALL))
                .withCommand(command)
                .waitingFor(Wait.forHttp("/actuator/health/readiness").withStartupTimeout(Duration.ofMinutes(1)));
        containers.put(name, container);
        container.start();
        return container;
    }

    @Override
    public void close() {
        containers.values().forEach(GenericContainer::stop);
        network.close();
    }
}
