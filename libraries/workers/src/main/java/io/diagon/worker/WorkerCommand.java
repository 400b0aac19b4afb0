package io.diagon.worker;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How a worker starts. It gets the JVM options of its node, apart from those for the heap, the collector and tools.
 *
 * @param classPath null: that of the node
 * @param mainClass calls {@link Worker#start}
 */
public record WorkerCommand(@Nullable String classPath, String mainClass, List<String> arguments) {
    private static final Pattern INHERITED = Pattern.compile(
            "-(D(?!com\\.sun\\.management)|ea|da|-add-|-enable-|-sun-|-patch-|Xlog:aot|XX:[+-]?(Unlock|Ignore|Tiered"
                    + "|Compile|AOTReplay|Archive|Abort|CreateCoredump|ErrorFile|ActiveProcessor|Bytecode"
                    + "|MetaspaceSize|\\w*Inline))");

    List<String> words(Path socket, long heapBytes) {
        List<String> words = new ArrayList<>(List.of("nice", "-n", "10"));
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.matcher(option).lookingAt()
                        || (classPath == null && option.startsWith("-XX:AOTCache=")))
                .forEach(words::add);
        words.addAll(List.of(
                "-Xmx" + heapBytes,
                "-Xms" + heapBytes / 4,
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData", // a killed JVM leaves this file behind
                "--add-opens=java.base/java.nio=ALL-UNNAMED", // as in the manifest, which only -jar reads
                "-D" + Worker.SOCKET_PROPERTY + '=' + socket,
                "-cp",
                classPath == null ? System.getProperty("java.class.path") : classPath));
        boolean isInPackedJar = !ClassLoader.getSystemClassLoader().equals(WorkerCommand.class.getClassLoader());
        words.addAll(
                classPath == null && isInPackedJar
                        ? List.of(
                                "-Dloader.main=" + mainClass,
                                "org.springframework.boot.loader.launch.PropertiesLauncher")
                        : List.of(mainClass));
        words.addAll(arguments);
        return words;
    }
}
