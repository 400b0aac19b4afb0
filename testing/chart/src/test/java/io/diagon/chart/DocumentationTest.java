package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The documentation names only classes, files, make targets and headings that exist. */
class DocumentationTest {
    /** Directories that are not in the repository, and those of build results. */
    private static final Set<String> IGNORED = Set.of(".git", "target", "node_modules", "local-cluster", "data");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");
    private static final Pattern FILE =
            Pattern.compile("[\\w.-]+(/[\\w.-]+)+/?|[\\w-]+\\.(cpp|h|java|json|md|proto|tsv|yaml)");
    private static final Pattern CLASS = Pattern.compile("(?:\\w+::)*([A-Z][a-z0-9]\\w*)(?:[.#]\\w+)?");
    private static final Pattern DECLARATION =
            Pattern.compile("\\b(?:class|record|interface|enum|struct|message)\\s+([A-Z]\\w*)");
    private static final Pattern TARGET = Pattern.compile("\\bmake ([a-z][a-z0-9-]*)");
    private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)\\s]+))?\\)");

    /** All files and directories, relative to the root. */
    private static final List<String> PATHS = new ArrayList<>();

    private static final Set<String> CLASSES = new HashSet<>();

    @BeforeAll
    static void readRepository() throws IOException {
        Files.walkFileTree(Repository.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                PATHS.add(Repository.ROOT.relativize(directory).toString());
                return IGNORED.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                PATHS.add(Repository.ROOT.relativize(file).toString());
                if (file.toString().matches(".*\\.(java|h|proto)")) {
                    matches(DECLARATION, Repository.read(file)).forEach(found -> CLASSES.add(found.group(1)));
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md"})
    void namesExistingClassesFilesAndTargets(String document) {
        String text = Repository.read(Repository.ROOT.resolve(document));
        List<String> words = matches(CODE, CODE_BLOCK.matcher(text).replaceAll(""))
                .flatMap(code -> Arrays.stream(code.group(1).split("[\\s,;]+")))
                .toList();
        assertThat(words).isNotEmpty();
        assertThat(words.stream()
                        .filter(word -> FILE.matcher(word).matches() && !word.contains("target/"))
                        .filter(word -> !isFile(word)))
                .as("files that %s names and that do not exist", document)
                .isEmpty();
        assertThat(words.stream()
                        .filter(word -> !isFile(word))
                        .flatMap(word -> matches(Pattern.compile("^" + CLASS.pattern() + "$"), word))
                        .map(found -> found.group(1))
                        .filter(name -> !CLASSES.contains(name)))
                .as("classes that %s names and that do not exist", document)
                .isEmpty();
        String makefile = Repository.read(Repository.ROOT.resolve("Makefile"));
        assertThat(matches(TARGET, text)
                        .map(found -> found.group(1))
                        .filter(target -> !makefile.contains("\n" + target + ":")))
                .as("make targets that %s names and that do not exist", document)
                .isEmpty();
    }

    /** A file may be named by the end of its path. */
    private static boolean isFile(String name) {
        String path = name.replaceAll("/$", "");
        return PATHS.stream().anyMatch(existing -> existing.equals(path) || existing.endsWith("/" + path));
    }

    static Stream<String> documents() {
        return PATHS.stream().filter(path -> path.endsWith(".md"));
    }

    @ParameterizedTest
    @MethodSource("documents")
    void linksPointToExistingFilesAndHeadings(String document) {
        Path file = Repository.ROOT.resolve(document);
        assertThat(matches(LINK, CODE_BLOCK.matcher(Repository.read(file)).replaceAll(""))
                        .filter(link -> !exists(file, link.group(1), link.group(2)))
                        .map(MatchResult::group))
                .isEmpty();
    }

    private static boolean exists(Path from, String path, String heading) {
        Path file = path.isEmpty() ? from : from.resolveSibling(path);
        return Files.exists(file) && (heading == null || headings(file).contains(heading));
    }

    /** The anchors of headings, as GitHub creates them. */
    private static List<String> headings(Path file) {
        return Repository.read(file)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "").toLowerCase(Locale.ROOT))
                .map(line -> line.replaceAll("[^\\w\\- ]", "").replace(' ', '-'))
                .toList();
    }

    private static Stream<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results();
    }

    @Test
    void findsWhatDoesNotExist() {
        assertThat(isFile("docs/reference/metrics.md")).isTrue();
        assertThat(isFile("docs/no-such-file.md")).isFalse();
        assertThat(CLASSES).contains("DocumentationTest").doesNotContain("NoSuchClass");
    }
}
