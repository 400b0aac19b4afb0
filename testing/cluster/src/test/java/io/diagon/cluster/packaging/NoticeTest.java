package io.diagon.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** NOTICE names the licence of everything that the services ship. */
class NoticeTest {
    private static final String JARS = "  jars: ";

    private final String notice = Repository.read(Repository.ROOT.resolve("NOTICE"));

    @Test
    void namesEveryShippedJarAndNoOther() throws IOException {
        List<Pattern> named = notice.lines()
                .filter(line -> line.startsWith(JARS))
                .flatMap(line -> Arrays.stream(line.substring(JARS.length()).split(" ")))
                .map(name -> Pattern.compile(name.replace(".", "\\.").replace("*", ".*")))
                .toList();
        List<String> shipped = shippedJars();

        assertThat(shipped.stream()
                        .filter(jar -> named.stream()
                                .noneMatch(name -> name.matcher(jar).matches())))
                .as("jars that NOTICE lacks")
                .isEmpty();
        assertThat(named.stream().filter(name -> shipped.stream().noneMatch(name.asMatchPredicate())))
                .as("jars that NOTICE names and no service ships")
                .isEmpty();
    }

    @Test
    void namesEveryLibraryOfTheEngine() {
        assertThat(notice)
                .contains(Repository.read(Repository.ROOT.resolve("diagon-jna/runtime-packages"))
                        .lines()
                        .toList());
    }

    /** The names of the jars of others, without their versions. */
    private static List<String> shippedJars() throws IOException {
        List<String> paths = new ArrayList<>();
        for (String service : List.of("master-service", "coordinator-service", "datanode-service")) {
            List<Path> built = Repository.files(Repository.ROOT.resolve(service + "/target"), "-exec.jar");
            try (ZipFile jar = new ZipFile(built.getFirst().toFile())) {
                jar.stream().map(ZipEntry::getName).forEach(paths::add);
            }
        }
        Stream.of("libraries/embeddings/target/module", "command/target/lib")
                .flatMap(directory -> Repository.files(Repository.ROOT.resolve(directory), ".jar").stream())
                .forEach(jar -> paths.add(jar.toString()));
        return paths.stream()
                .filter(path -> path.endsWith(".jar"))
                .map(path -> path.substring(path.lastIndexOf('/') + 1).replaceFirst("(-\\d.*)?\\.jar$", ""))
                .filter(name -> !name.startsWith("diagon-"))
                .toList();
    }
}
