package io.diagon.coordinator.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.UrlResource;

/**
 * Serves the page of the console and its files from the class path. They contain no data of the cluster, so they need
 * no login. Each file is read and compressed at its first use. Browsers revalidate their copies, so an upgrade takes
 * effect with the next page load. Thread-safe.
 */
final class ConsoleFiles {
    private static final String ROOT = "/_console";
    private static final Pattern FILE = Pattern.compile(ROOT + "/((?:[@\\w-]{1,40}/){0,2}[\\w-]{1,60}\\.(\\w+))");
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml", "md", "text/markdown");

    /** Other clients, such as those of Java, accept {@code text/html} too, but not in this form. */
    private static final String BROWSER_ACCEPT = "text/html,application/xhtml+xml";

    private record File(String type, ByteString plain, ByteString gzipped, String tag) {
        static File of(String type, byte[] content) {
            return new File(
                    type + "; charset=UTF-8",
                    ByteString.copyFrom(content),
                    gzip(content),
                    "W/\"" + sha256(content) + '"');
        }
    }

    private final Map<String, File> files = new ConcurrentHashMap<>();
    private final Properties libraries = new Properties();
    private final String importMap;
    private final String policy;

    ConsoleFiles() {
        try (InputStream list = Objects.requireNonNull(open("console/libraries.properties"))) {
            libraries.load(list);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        importMap = libraries.stringPropertyNames().stream()
                .filter(name -> name.endsWith(".js"))
                .sorted()
                .map(name -> '"' + name.substring(0, name.lastIndexOf('.')) + "\":\"./lib/" + name + '"')
                .collect(Collectors.joining(",", "{\"imports\":{", "}}"));
        // Chromium sets style attributes when the user types over a selection in the editor.
        policy = "default-src 'none'; script-src 'self' 'sha256-" + sha256(importMap.getBytes(UTF_8))
                + "'; style-src 'self'; style-src-attr 'unsafe-inline'; img-src 'self'; connect-src 'self'; "
                + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }

    /** Whether {@link #respond} answers the request. */
    static boolean serves(HttpRequest request) {
        String uri = request.uri();
        if (!request.method().equals(HttpMethod.GET)) {
            return false;
        }
        if (uri.equals("/")) {
            return request.headers().get(HttpHeaderNames.ACCEPT, "").startsWith(BROWSER_ACCEPT);
        }
        return uri.startsWith(ROOT)
                && (uri.equals(ROOT)
                        || uri.equals(ROOT + '/')
                        || FILE.matcher(uri).matches());
    }

    /**
     * May block.
     *
     * @param needsLogin whether the page begins with its login form
     */
    RestResponse respond(HttpRequest request, boolean needsLogin) {
        String uri = request.uri();
        if (uri.equals("/") || uri.equals(ROOT)) {
            // All URLs are relative, so that the console also works behind an ingress that adds a prefix.
            return RestResponse.located(new RestResponse.EmptyResponse(302), "_console/");
        }
        Matcher name = FILE.matcher(uri);
        File file = name.matches()
                ? files.computeIfAbsent(uri, _ -> file(name.group(1), name.group(2)))
                : files.computeIfAbsent(uri + needsLogin, _ -> page(needsLogin));
        Map<String, String> headers = new HashMap<>(Map.of(
                "content-type",
                file.type(),
                "etag",
                file.tag(),
                "cache-control",
                "no-cache",
                "vary",
                "accept-encoding",
                "content-security-policy",
                policy));
        if (file.tag().equals(request.headers().get(HttpHeaderNames.IF_NONE_MATCH))) {
            return new RestResponse.BytesResponse(304, headers, ByteString.EMPTY);
        }
        if (!HttpResponseStream.acceptsGzip(request.headers().get(HttpHeaderNames.ACCEPT_ENCODING, ""))) {
            return new RestResponse.BytesResponse(200, headers, file.plain());
        }
        headers.put("content-encoding", "gzip");
        return new RestResponse.BytesResponse(200, headers, file.gzipped());
    }

    private File page(boolean needsLogin) {
        String page = new String(read("console/index.html"), UTF_8)
                .replace("{{imports}}", importMap)
                .replace("{{login}}", String.valueOf(needsLogin));
        return File.of("text/html", page.getBytes(UTF_8));
    }

    private File file(String name, String extension) {
        String type = TYPES.get(extension);
        String library = name.startsWith("lib/") ? libraries.getProperty(name.substring("lib/".length())) : null;
        if (type == null || (library == null && !exists(name))) {
            throw missing(name);
        }
        return File.of(type, read(library == null ? "console/" + name : "META-INF/resources/" + library));
    }

    /** Does not pass the name to the class loader, which remembers each missing one. */
    private static boolean exists(String name) {
        try {
            return new UrlResource(new ClassPathResource("console/index.html").getURL())
                    .createRelative(name)
                    .exists();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable InputStream open(String resource) {
        return ConsoleFiles.class.getClassLoader().getResourceAsStream(resource);
    }

    private static byte[] read(String resource) {
        try (InputStream content = open(resource)) {
            if (content == null) {
                throw missing(resource);
            }
            return content.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SearchException missing(String name) {
        return new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "the console has no such file [" + name + "]");
    }

    private static ByteString gzip(byte[] content) {
        ByteString.Output bytes = ByteString.newOutput();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }

    private static String sha256(byte[] content) {
        return Base64.getEncoder()
                .encodeToString(Hashing.sha256().hashBytes(content).asBytes());
    }
}
