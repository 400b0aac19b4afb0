package io.diagon.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Stops a node that would listen on the network without security. With security, turns on mutual TLS for its gRPC
 * server.
 */
public final class NetworkSettings implements EnvironmentPostProcessor {
    public static final String SECURITY = "diagon.security.enabled";

    static final String BUNDLE = "diagon-transport";
    private static final String INSECURE = "diagon.security.allow-insecure-network";
    private static final String HOST = "diagon.network.host";

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Map<String, Object> settings = new HashMap<>();
        if (environment.getProperty(SECURITY, Boolean.class, false)) {
            settings.put("spring.grpc.server.ssl.enabled", true);
            settings.put("spring.grpc.server.ssl.secure", true);
            settings.put("spring.grpc.server.ssl.bundle", BUNDLE);
            settings.put("spring.grpc.server.ssl.client-auth", "require");
            String metricsPort = environment.getProperty("diagon.security.metrics-port");
            if (metricsPort != null && !environment.containsProperty("management.server.port")) {
                settings.put("management.server.port", metricsPort);
            }
        } else if (!environment.getProperty(INSECURE, Boolean.class, false)) {
            for (String name : List.of(HOST, "server.address", "spring.grpc.server.address")) {
                requireLoopback(name, environment.getProperty(name, "127.0.0.1"));
            }
        }
        boolean hasMetricsPort = settings.containsKey("management.server.port")
                || environment.containsProperty("management.server.port");
        if (hasMetricsPort && !environment.containsProperty("management.server.address")) {
            settings.put("management.server.address", environment.getProperty(HOST, "127.0.0.1"));
        }
        environment.getPropertySources().addFirst(new MapPropertySource("network", settings));
    }

    private static void requireLoopback(String name, String host) {
        try {
            if (!host.isBlank() && Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress)) {
                return;
            }
        } catch (UnknownHostException unknown) {
            throw new IllegalStateException(name + " is not an address [" + host + "]", unknown);
        }
        throw new IllegalStateException(
                "without security, a node listens only on the loopback interface: set " + SECURITY + "=true, or "
                        + INSECURE + "=true to give everybody on the network full access [" + name + "=" + host + "]");
    }
}
