package io.diagon.files;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** A directory of jars that a node loads at its first use. Classes of the node win over those of the module. */
public final class OptionalModule {
    private OptionalModule() {}

    /** @throws IOException if the directory is unreadable, or none of its jars provides the service */
    public static <T> T load(Class<T> service, Path directory) throws IOException {
        List<URL> urls = new ArrayList<>();
        try (var jars = Files.newDirectoryStream(directory, "*.jar")) {
            for (Path jar : jars) {
                urls.add(jar.toUri().toURL());
            }
        }
        return ServiceLoader.load(service, new URLClassLoader(urls.toArray(URL[]::new), service.getClassLoader()))
                .findFirst()
                .orElseThrow(() -> new IOException("the directory does not contain the module [" + directory + "]"));
    }
}
