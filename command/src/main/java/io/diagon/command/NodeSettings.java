package io.diagon.command;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiConsumer;

/** The configuration that follows from the directory and the options of a node. */
final class NodeSettings {
    private NodeSettings() {}

    /**
     * Writes the defaults to a file, so that {@code diagon.yaml} can override them. Returns the settings that it must
     * not override.
     */
    static Map<String, Object> prepare(Installation installation, NodeDirectory directory, NodeDirectory.Launch launch)
            throws IOException {
        try (OutputStream file = Files.newOutputStream(directory.path().resolve("defaults.properties"))) {
            defaults(installation, directory, launch)
                    .store(file, "diagon start writes this file. Put your settings into diagon.yaml.");
        }
        Map<String, Object> fixed = new HashMap<>(
                Map.of("spring.config.additional-location", "file:defaults.properties,optional:file:diagon.yaml"));
        for (Role service : launch.role().services()) {
            service.ports(launch.port())
                    .forEach((key, port) -> fixed.put((launch.role() == Role.ALL ? service + "." : "") + key, port));
        }
        return fixed;
    }

    private static Properties defaults(
            Installation installation, NodeDirectory directory, NodeDirectory.Launch launch) {
        Properties settings = new Properties();
        BiConsumer<String, Object> set = (key, value) -> settings.setProperty(key, value.toString());
        set.accept("diagon.network.host", launch.host());
        set.accept("diagon.node.host", launch.host());
        if (launch.role() == Role.DATA_NODE || launch.role() == Role.COORDINATOR) {
            set.accept(
                    "diagon.node.name",
                    launch.role() + "-" + launch.host() + (launch.port() == 9200 ? "" : "-" + launch.port()));
        }
        set.accept(
                "diagon.masters",
                launch.host() + ":" + Role.MASTER.ports(launch.port()).get("diagon.grpc.port"));
        set.accept("diagon.master-http", "http://" + launch.host() + ":" + Role.MASTER.httpPort(launch.port()));
        set.accept("diagon.raft.directory", directory.path().resolve("master"));
        set.accept("diagon.path.repo", directory.path().resolve("repositories"));
        set.accept("diagon.embeddings.module", installation.module("embeddings"));
        set.accept("diagon.ingest.attachment-module", installation.module("attachments"));
        set.accept("diagon.notifications.aws-module", installation.module("aws"));
        set.accept("diagon.path.modules.azure", installation.module("azure"));
        set.accept("diagon.path.modules.gcs", installation.module("gcs"));
        set.accept("logging.file.name", directory.log());
        set.accept("logging.threshold.console", "off");
        set.accept("logging.logback.rollingpolicy.total-size-cap", "1GB");
        if (directory.isSecure()) {
            set.accept("diagon.security.enabled", true);
            set.accept(
                    "diagon.security.transport.directory",
                    directory
                            .security()
                            .resolve(
                                    launch.role() == Role.ALL
                                            ? "standalone"
                                            : launch.role().toString()));
            set.accept("diagon.security.admin.password-file", directory.adminPassword());
            set.accept("diagon.security.audit.file", directory.log().resolveSibling("audit.json"));
        }
        return settings;
    }
}
