package io.diagon.command;

import io.diagon.cluster.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files of an unpacked archive, or of a checkout after {@code make build}. */
record Installation(Path home) {
    /** {@code bin/diagon} sets the property. */
    static Installation current() {
        return new Installation(Path.of(System.getProperty("diagon.home")));
    }

    private Path file(String inArchive, String inCheckout) {
        return home.resolve(Files.isDirectory(home.resolve("jre")) ? inArchive : inCheckout);
    }

    Path jar(Role role) {
        Path jar = file(
                "app/" + role.module + ".jar",
                "%1$s/target/%1$s-%2$s-exec.jar".formatted(role.module, BuildVersion.CURRENT));
        if (!Files.exists(jar)) {
            throw new CommandFailure("a jar is missing; in a checkout, run make build [" + jar + "]");
        }
        return jar;
    }

    Path module(String name) {
        return file("modules/" + name, "libraries/" + name + "/target/module");
    }

    /** The program and its options. */
    List<String> java(Role role, String heap) {
        Path options = file("app", "scripts/jvm");
        List<String> words = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "@" + options.resolve("jvm.options"),
                "-Djna.library.path=" + home.resolve("native")));
        words.add("-Xmx" + heap);
        if (role == Role.MASTER) {
            words.add("@" + options.resolve("master.options"));
        } else if (role == Role.ALL && heap.equals(role.defaultHeap)) {
            words.add("@" + options.resolve("light.options"));
        }
        Path cache = options.resolve(role.module + ".aot");
        if (Files.exists(cache)) {
            // The cache was trained without the optimizing compiler, and its profiles would mislead that.
            words.addAll(List.of("-XX:AOTCache=" + cache, "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
        }
        return words;
    }

    Path certificates() {
        return file("native/certificates", "bin/certificates");
    }

    /** An archive brings its own {@code openssl}. */
    void issueCertificates(Path directory, List<String> hosts) throws IOException, InterruptedException {
        ProcessBuilder script =
                new ProcessBuilder(certificates().toString(), directory.toString()).redirectErrorStream(true);
        script.command().addAll(hosts);
        script.environment().merge("PATH", home.resolve("native").toString(), (others, own) -> own + ":" + others);
        script.environment().put("OPENSSL_CONF", "/dev/null");
        Process process = script.start();
        String output = process.inputReader().readAllAsString();
        if (process.waitFor() != 0) {
            throw new CommandFailure("certificates cannot be created: " + output);
        }
    }
}
