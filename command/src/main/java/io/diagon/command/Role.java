package io.diagon.command;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The services of a process. Their ports have fixed distances from that of the REST API, as the defaults do. */
enum Role {
    ALL("standalone", "384m"),
    MASTER("master-service", "256m"),
    DATA_NODE("datanode-service", "512m"),
    COORDINATOR("coordinator-service", "512m");

    /** The name of its Maven module and of its jar. */
    final String module;

    final String defaultHeap;

    Role(String module, String defaultHeap) {
        this.module = module;
        this.defaultHeap = defaultHeap;
    }

    List<Role> services() {
        return this == ALL ? List.of(MASTER, DATA_NODE, COORDINATOR) : List.of(this);
    }

    int httpPort(int restPort) {
        return restPort
                + switch (this) {
                    case MASTER -> 100;
                    case DATA_NODE -> 201;
                    case ALL, COORDINATOR -> 0;
                };
    }

    /** With security, a coordinator answers probes on a port of its own. */
    int probePort(int restPort, boolean isSecure) {
        return httpPort(restPort) + (this == COORDINATOR && isSecure ? 1 : 0);
    }

    /** The settings of the ports of one service. */
    Map<String, Integer> ports(int restPort) {
        return switch (this) {
            case MASTER ->
                Map.of(
                        "server.port",
                        httpPort(restPort),
                        "diagon.grpc.port",
                        restPort + 101,
                        "diagon.raft.port",
                        restPort + 102);
            case DATA_NODE -> Map.of("server.port", httpPort(restPort), "diagon.grpc.port", restPort + 200);
            case ALL, COORDINATOR -> Map.of("server.port", restPort, "diagon.security.metrics-port", restPort + 1);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
