package io.diagon.standalone;

import io.diagon.coordinator.CoordinatorApplication;
import io.diagon.coordinator.config.WorkerApplication;
import io.diagon.datanode.DataNodeApplication;
import io.diagon.master.MasterApplication;
import io.diagon.membership.FeatureLevelFile;
import io.diagon.worker.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.grpc.client.autoconfigure.GrpcChannelFactoryCustomizer;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.grpc.client.DefaultGrpcChannelFactory;

/**
 * Runs a whole cluster in one process: a master, a data node and a coordinator. They start in this order and stop in
 * reverse order.
 *
 * <p>{@code --key=value} sets a property of all three services. {@code --master.key=value},
 * {@code --data-node.key=value} and {@code --coordinator.key=value} set it for one service only. All files are in
 * {@code --diagon.path.data}; the default is in the user's home directory and does not depend on the working directory.
 */
public final class StandaloneApplication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneApplication.class);

    private final List<ConfigurableApplicationContext> roles = new ArrayList<>();
    private final InProcessChannels channels = new InProcessChannels();

    private StandaloneApplication() {}

    /** Returns when the cluster is ready. A shutdown hook stops it when the JVM exits. */
    public static void main(String[] args) throws IOException {
        if (Worker.isCurrentProcess()) {
            WorkerApplication.main(args);
            return;
        }
        if (Boolean.getBoolean("diagon.trim-heap")) {
            HeapTrimmer.start();
        }
        StandaloneApplication cluster = start(args);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "shutdown"));
    }

    /** Returns when all three services are ready. If one fails to start, the others are stopped. */
    public static StandaloneApplication start(String... arguments) {
        StandaloneApplication cluster = new StandaloneApplication();
        try {
            for (Role role : Role.values()) {
                ConfigurableApplicationContext context = role.start(arguments, cluster.channels);
                cluster.roles.addFirst(context);
                cluster.channels.add(context.getEnvironment());
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Follows the XDG base directory specification, which ignores a relative {@code XDG_DATA_HOME}. */
    static Path defaultDirectory(@Nullable String dataHome, String userHome) {
        boolean isValid = dataHome != null && Path.of(dataHome).isAbsolute();
        return (isValid ? Path.of(dataHome) : Path.of(userHome, ".local", "share")).resolve("diagon-search");
    }

    /** The beans of the coordinator, which starts last. */
    public ConfigurableApplicationContext coordinator() {
        return roles.getFirst();
    }

    @Override
    public void close() {
        roles.forEach(ConfigurableApplicationContext::close);
    }

    private enum Role {
        MASTER("master", "master", MasterApplication.class),
        DATA_NODE("data-node", "datanode", DataNodeApplication.class),
        COORDINATOR("coordinator", "coordinator", CoordinatorApplication.class);

        private final String argument;
        private final String configuration;
        private final Class<?> application;

        Role(String argument, String configuration, Class<?> application) {
            this.argument = "--" + argument + ".";
            this.configuration = configuration;
            this.application = application;
        }

        private ConfigurableApplicationContext start(String[] arguments, InProcessChannels channels) {
            return new SpringApplicationBuilder(application)
                    .properties(
                            "spring.config.name=" + configuration,
                            "management.metrics.use-global-registry=false",
                            // The port of the coordinator's metrics has to use Netty, but Tomcat is here too.
                            "spring.autoconfigure.exclude=org.springframework.boot.tomcat.autoconfigure.actuate.web."
                                    + "server.TomcatReactiveManagementContextAutoConfiguration",
                            "logging.level.org.opensearch=off", // as in a data node, whose levels the next role resets
                            "logging.level.com.azure=off",
                            "diagon.shutdown.grace=0s",
                            "diagon.worker.enabled=${diagon.security.enabled:false}", // without logins, the user is
                            // trusted
                            "diagon.worker.keep-ready=false",
                            "diagon.path.data="
                                    + defaultDirectory(System.getenv("XDG_DATA_HOME"), System.getProperty("user.home")),
                            "diagon.path.repo=${diagon.path.data}/repositories",
                            "diagon.raft.directory=${diagon.path.data}/master")
                    .initializers(this::checkDirectory, channels)
                    .registerShutdownHook(false) // the services' own hooks could stop the master first
                    .run(Stream.of(arguments).flatMap(this::argumentsFor).toArray(String[]::new));
        }

        private void checkDirectory(ConfigurableApplicationContext context) {
            if (this == MASTER) {
                String directory = context.getEnvironment().getRequiredProperty("diagon.path.data");
                var _ = new FeatureLevelFile(Path.of(directory)); // that of the data node, before the master writes
                LOG.info(
                        "data directory [{}]; set --diagon.path.data=DIRECTORY to change it",
                        Path.of(directory).toAbsolutePath());
            }
        }

        private Stream<String> argumentsFor(String given) {
            if (given.startsWith(argument)) {
                return Stream.of("--" + given.substring(argument.length()));
            }
            boolean others = Stream.of(values()).anyMatch(role -> given.startsWith(role.argument));
            return others ? Stream.empty() : Stream.of(given);
        }
    }

    /**
     * Lets the services call each other by in-process gRPC channels instead of sockets. Each service has an in-process
     * server with the port of its network server as its name. The network server stays available, so nodes in other
     * processes can join.
     */
    private static final class InProcessChannels implements ApplicationContextInitializer<GenericApplicationContext> {
        private static final String PORT = "spring.grpc.server.port";

        private final Set<String> addresses = ConcurrentHashMap.newKeySet();

        @Override
        public void initialize(GenericApplicationContext context) {
            Map<String, Object> properties = Map.of(
                    "spring.grpc.server.inprocess.name",
                    "${" + PORT + ":none}",
                    // Otherwise Spring configures a load balancing policy, which in-process channels do not support.
                    "spring.grpc.client.channel.default.target",
                    "in-process:none");
            context.getEnvironment()
                    .getPropertySources()
                    .addLast(new MapPropertySource("in-process channels", properties));
            context.registerBean(GrpcChannelFactoryCustomizer.class, () -> factory -> {
                if (factory instanceof DefaultGrpcChannelFactory<?> channels) {
                    channels.setVirtualTargets(this::target);
                }
            });
        }

        /** Uses in-process channels to a service that has started. */
        void add(Environment service) {
            String port = service.getProperty(PORT);
            if (port != null) {
                addresses.add("127.0.0.1:" + port);
                addresses.add(service.getProperty("diagon.node.host", "localhost") + ':' + port);
            }
        }

        private String target(String address) {
            return addresses.contains(address)
                    ? "in-process:" + address.substring(address.lastIndexOf(':') + 1)
                    : address;
        }
    }
}
