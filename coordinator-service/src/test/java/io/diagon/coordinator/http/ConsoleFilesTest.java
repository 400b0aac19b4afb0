package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleFilesTest {
    private final ConsoleFiles files = new ConsoleFiles();

    private static HttpRequest get(String uri, String header, String value) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
        request.headers().set(header, value);
        return request;
    }

    private RestResponse.BytesResponse read(String name, String header, String value) {
        return (RestResponse.BytesResponse) files.respond(get("/_console/" + name, header, value), false);
    }

    private List<String> names(String pattern) {
        String page = read("", "accept", "*/*").content().toStringUtf8();
        return Pattern.compile(pattern)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private int compressedBytes(String name) {
        return read(name, "accept-encoding", "gzip, br").content().size();
    }

    @Test
    void theFirstViewHasLessThan300Kilobytes() {
        int linked = names("(?:href|src)=\"([^\"]+)\"").stream()
                .mapToInt(this::compressedBytes)
                .sum();

        assertThat(compressedBytes("") + linked + compressedBytes("lib/uplot.js"))
                .isBetween(30_000, 300_000);
    }

    @Test
    void everyLibraryIsInItsJar() {
        assertThat(names("\"\\./(lib/[^\"]+)\"")).hasSizeGreaterThan(10).allMatch(name -> compressedBytes(name) > 0);
    }

    @Test
    void anUnchangedFileIsNotSentAgain() {
        String tag = read("app.js", "accept", "*/*").headers().get("etag");

        assertThat(read("app.js", "if-none-match", tag).status()).isEqualTo(304);
        assertThat(read("icon.svg", "if-none-match", tag).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/_console/api",
                "/_console/samples",
                "/_console/../a.js",
                "/_console/%2e%2e/a.js",
                "/_console//a.js",
                "/_consoles",
                "/?pretty"
            })
    void otherPathsNeedALogin(String uri) {
        assertThat(ConsoleFiles.serves(get(uri, "accept", "text/html,application/xhtml+xml")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"libraries.properties", "index.html", "missing.js", "lib/missing.js"})
    void otherFilesAreNotFound(String name) {
        assertThatThrownBy(() -> read(name, "accept", "*/*")).hasMessageContaining("no such file");
    }

    @Test
    void onlyBrowsersAreSentFromTheRootToTheConsole() {
        assertThat(ConsoleFiles.serves(get("/", "accept", "text/html,application/xhtml+xml,*/*;q=0.8")))
                .isTrue();
        assertThat(ConsoleFiles.serves(get("/", "accept", "text/html, image/gif, image/jpeg, */*; q=.2")))
                .isFalse();
    }
}
