package io.diagon.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The directory of a node on this machine: its data, its log, its certificates and the record of its last start. */
final class NodeDirectory {
    @Option(
            names = "--dir",
            paramLabel = "DIRECTORY",
            defaultValue =
                    "${env:DIAGON_DIR:-${env:XDG_DATA_HOME:-${env:HOME:-${sys:user.home}}/.local/share}/diagon-search}",
            description = "The directory of the node. Default: DIAGON_DIR, or ~/.local/share/diagon-search")
    Path given = Path.of("");

    /**
     * How a node was started. The next start repeats it.
     *
     * @param port of the REST API
     */
    record Launch(Role role, String host, int port, String heap) {}

    Path path() {
        try {
            return given.toFile().getCanonicalFile().toPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path log() {
        return path().resolve("logs/diagon.log");
    }

    Path security() {
        return path().resolve("security");
    }

    Path adminPassword() {
        return security().resolve("admin-password");
    }

    boolean isSecure() {
        return Files.isDirectory(security());
    }

    String url(Launch launch) {
        return (isSecure() ? "https://" : "http://") + launch.host + ":" + launch.port;
    }

    /** An argument of the process. It tells the node from a later process with the same id. */
    String marker() {
        return "-Ddiagon.path.data=" + path();
    }

    Optional<Launch> lastLaunch() throws IOException {
        return read("launch")
                .map(text -> text.split(" ", -1))
                .map(words -> new Launch(Role.valueOf(words[0]), words[1], Integer.parseInt(words[2]), words[3]));
    }

    void save(Launch launch) throws IOException {
        Files.writeString(
                path().resolve("launch"),
                String.join(" ", launch.role.name(), launch.host, "" + launch.port, launch.heap) + "\n");
    }

    void save(Process process) throws IOException {
        Files.writeString(path().resolve("pid"), process.pid() + "\n");
    }

    /** Empty if the node does not run. */
    Optional<ProcessHandle> process() throws IOException {
        return read("pid")
                .map(Long::parseLong)
                .flatMap(ProcessHandle::of)
                .filter(process -> process.info().commandLine().orElse("").contains(marker() + " "));
    }

    private Optional<String> read(String name) throws IOException {
        Path file = path().resolve(name);
        return Files.exists(file)
                ? Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty())
                : Optional.empty();
    }

    /** Asks the probes with a plain socket, because an HTTP client would take a noticeable part of the node's start. */
    boolean isReady(Launch launch) {
        return launch.role.services().stream().allMatch(service -> {
            try (Socket socket = new Socket(launch.host, service.probePort(launch.port, isSecure()))) {
                socket.setSoTimeout(5000);
                socket.getOutputStream()
                        .write("GET /actuator/health/readiness HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                return new String(
                                socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII)
                        .endsWith(" 200");
            } catch (IOException notListening) {
                return false;
            }
        });
    }
}
