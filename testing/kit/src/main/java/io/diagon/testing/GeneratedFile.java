package io.diagon.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file of the repository that a test derives from declarations in the code. */
public final class GeneratedFile {
    /** The first comment of a generated page. */
    public static final String NOTICE = "<!-- Generated from the code by `make generate`. -->";

    private static final String END = "<!-- End of the generated part -->";

    private GeneratedFile() {}

    /** Like {@link #check}, for the lines of a page between the {@link #NOTICE} and the comment that ends them. */
    public static void checkPart(Path path, String lines) {
        String page = Repository.read(Repository.ROOT.resolve(path));
        assertThat(page).containsSubsequence(NOTICE, END);
        check(
                path,
                page.substring(0, page.indexOf(NOTICE)) + NOTICE + "\n\n" + lines + "\n"
                        + page.substring(page.indexOf(END)));
    }

    /**
     * Fails unless the file has this content. With {@code -Dgenerated.write=true}, it writes the file first.
     *
     * @param path absolute, or relative to the root of the repository
     */
    public static void check(Path path, String content) {
        Path file = Repository.ROOT.resolve(path);
        if (Boolean.getBoolean("generated.write")) {
            try {
                Files.createDirectories(file.getParent());
                Files.writeString(file, content);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        assertThat(Files.exists(file) ? Repository.read(file) : "")
                .as("%s is outdated: run make generate", file)
                .isEqualTo(content);
    }
}
