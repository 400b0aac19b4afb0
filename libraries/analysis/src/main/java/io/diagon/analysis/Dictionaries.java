package io.diagon.analysis;

import com.google.common.io.MoreFiles;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.StringList;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of analyzers as they were when an index opened. The worker builds analyzers again at any time, and a
 * changed file must not change their tokens then. Indices share a copy of the whole directory, and copies share their
 * unchanged files. So only an operator's changes take space. Thread-safe.
 */
final class Dictionaries {
    private static final Logger LOG = LoggerFactory.getLogger(Dictionaries.class);
    private static final Cleaner CLEANER = Cleaner.create();
    private static final Pattern FILE_PARAMETERS =
            Pattern.compile(".*_path|user_dictionary|rule_files|rules|updateable");

    private final Path directory;
    private final @Nullable Path copies;
    private @Nullable Copy newest;

    private record Version(long bytes, FileTime modified) {}

    /** Its files stay while it is reachable. */
    final class Copy {
        private final Path path;
        private final Map<Path, Version> files;

        private Copy(Path path, Map<Path, Version> files) {
            this.path = path;
            this.files = files;
        }

        String path() {
            return (Files.isDirectory(path) ? path : directory).toString();
        }
    }

    /** @param copies a directory for this object alone; null: analyzers read the original files */
    Dictionaries(Path directory, @Nullable Path copies) {
        this.directory = directory.toAbsolutePath();
        this.copies = copies;
    }

    Path directory() {
        return directory;
    }

    private static Stream<Map.Entry<String, StringList>> fileParameters(AnalysisSettings settings) {
        return components(settings)
                .flatMap(component -> component.getParametersMap().entrySet().stream())
                .filter(parameter -> FILE_PARAMETERS.matcher(parameter.getKey()).matches());
    }

    private static Stream<AnalysisComponent> components(AnalysisSettings settings) {
        return Stream.of(
                        settings.getAnalyzersList(),
                        settings.getTokenizersList(),
                        settings.getTokenFiltersList(),
                        settings.getCharFiltersList())
                .flatMap(List::stream);
    }

    /** Whether the analyzers may read files, or are updateable. */
    static boolean areUsedBy(AnalysisSettings settings) {
        return fileParameters(settings).findAny().isPresent()
                || components(settings)
                        .anyMatch(component -> component.getType().equals("hunspell"));
    }

    /** The files as they are now. Absolute paths and a full disk get the original files. */
    Copy copyFor(AnalysisSettings settings) {
        if (copies != null
                && areUsedBy(settings)
                && Files.isDirectory(directory)
                && fileParameters(settings)
                        .flatMap(parameter -> parameter.getValue().getValuesList().stream())
                        .noneMatch(value -> value.contains(directory.toString()))) {
            try {
                return copyInto(copies);
            } catch (IOException failure) {
                LOG.warn("the dictionaries have no copy, so a changed file may take effect early", failure);
            }
        }
        return new Copy(directory, Map.of());
    }

    private synchronized Copy copyInto(Path parent) throws IOException {
        Map<Path, Version> files = list();
        Copy last = newest != null && Files.isDirectory(newest.path) ? newest : null;
        if (last == null) {
            delete(parent); // of an earlier process
        } else if (last.files.equals(files)) {
            return last;
        }
        Path path = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "");
        Copy copy = new Copy(path, files);
        CLEANER.register(copy, () -> delete(path));
        for (Map.Entry<Path, Version> file : files.entrySet()) {
            Path target = path.resolve(file.getKey());
            MoreFiles.createParentDirectories(target);
            if (last != null && file.getValue().equals(last.files.get(file.getKey()))) {
                Files.createLink(target, last.path.resolve(file.getKey()));
            } else {
                Files.copy(directory.resolve(file.getKey()), target);
            }
        }
        newest = copy;
        return copy;
    }

    private Map<Path, Version> list() throws IOException {
        Map<Path, Version> files = new HashMap<>();
        Files.walkFileTree(
                directory, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile() && Files.isReadable(file)) {
                            files.put(
                                    directory.relativize(file),
                                    new Version(attributes.size(), attributes.lastModifiedTime()));
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files;
    }

    private static void delete(Path path) {
        try {
            MoreFiles.deleteRecursively(path);
        } catch (IOException _) {
            // It is missing, or the next start deletes it.
        }
    }
}
