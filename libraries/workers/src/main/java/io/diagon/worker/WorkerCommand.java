package io.diagon.worker;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * How a worker starts. It gets the JVM options of its node, apart from those for the heap, the collector and tools.
 *
 * @param mainClass calls {@link Worker#start}
 * @param isPlain the worker gets no configuration and no secrets, and the node logs its output
 */
public record WorkerCommand(Class<?> mainClass, List<String> arguments, boolean isPlain) {
    private static final Pattern INHERITED = Pattern.compile(
            "-(D(?!com\\.sun\\.management)|ea|da|-add-|-enable-|-sun-|-patch-|Xlog:aot|XX:[+-]?(Unlock|Ignore|Tiered"
                    + "|Compile|AOTReplay|Archive|Abort|CreateCoredump|ErrorFile|ActiveProcessor|Bytecode"
                    + "|MetaspaceSize|\\w*Inline))");

    /** Other properties and variables may hold passwords. */
    private static final Pattern PLAIN_OPTIONS = Pattern.compile("-([^D]|D(java|jdk|user|file)\\.)");

    private static final Pattern PLAIN_VARIABLES = Pattern.compile("PATH|LD_LIBRARY_PATH|LANG|LC_.*|TZ|MALLOC_.*");

    /** A worker that acts as a part of its node. In a worker, the main method of the node must call this class. */
    public static WorkerCommand of(Class<?> main) {
        return new WorkerCommand(main, List.of(), false);
    }

    /** A worker that only computes results from its calls. */
    public static WorkerCommand plain(Class<?> main, String... arguments) {
        return new WorkerCommand(main, List.of(arguments), true);
    }

    boolean inheritsVariable(String name) {
        return isPlain
                ? PLAIN_VARIABLES.matcher(name).matches()
                : !Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                        .contains(name);
    }

    List<String> words(Path socket, long heapBytes, boolean isQuarantine) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.matcher(option).lookingAt() || option.startsWith("-XX:AOTCache="))
                .filter(option -> !isPlain || PLAIN_OPTIONS.matcher(option).lookingAt())
                .forEach(words::add);
        if (isPlain) {
            words.add("-Dlogback.configurationFile=io/diagon/worker/logback.xml");
        }
        words.addAll(List.of(
                "-Xmx" + heapBytes,
                "-Xms" + heapBytes / 4,
                "-XX:+UseSerialGC",
                "-XX:-ShrinkHeapInSteps",
                "-XX:TrimNativeHeapInterval=10000",
                "-XX:-UsePerfData", // a killed JVM leaves this file behind
                "-D" + Worker.SOCKET_PROPERTY + '=' + socket,
                "-D" + Worker.QUARANTINE_PROPERTY + '=' + isQuarantine));
        words.addAll(program());
        words.addAll(arguments);
        return words;
    }

    /**
     * Only {@code -jar} opens the packages that the manifest names. With {@code --add-opens} instead, the JVM would
     * silently refuse the node's ahead-of-time cache.
     */
    private List<String> program() {
        String classPath = System.getProperty("java.class.path");
        if (!isPlain && System.getProperty("sun.java.command", "").startsWith(classPath)) {
            return List.of("-jar", classPath);
        }
        boolean isInPackedJar = !ClassLoader.getSystemClassLoader().equals(WorkerCommand.class.getClassLoader());
        return isInPackedJar
                ? List.of(
                        "-cp",
                        classPath,
                        "-Dloader.main=" + mainClass.getName(),
                        "org.springframework.boot.loader.launch.PropertiesLauncher")
                : List.of("-cp", classPath, mainClass.getName());
    }
}
