package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of a bucket change without a restart. */
@Tag("full")
class S3CredentialsTest extends SharedClusterTest {
    @Test
    void aReloadReadsTheFileOfKeysAgain(@TempDir Path directory) throws Exception {
        AtomicReference<String> signature = new AtomicReference<>();
        HttpServer bucket = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            signature.set(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        bucket.start();
        Properties before = (Properties) System.getProperties().clone();
        Path file = directory.resolve("credentials");
        try {
            System.clearProperty("aws.accessKeyId");
            System.setProperty("aws.sharedCredentialsFile", file.toString());
            rest.put("/_snapshot/keys?verify=false", """
                    {"type": "s3", "settings": {"bucket": "keys", "endpoint": "http://127.0.0.1:%d",
                     "path_style_access": true}}""".formatted(
                            bucket.getAddress().getPort()));
            for (String key : List.of("first", "second")) {
                Files.writeString(file, "[default]\naws_access_key_id=" + key + "\naws_secret_access_key=secret\n");
                assertThat(send("POST", "/_nodes/reload_secure_settings", "")).contains("\"failed\":0");
                rest.send("GET", "/_snapshot/keys/_all", "");
                assertThat(signature.get()).contains("Credential=" + key);
            }
        } finally {
            System.setProperties(before);
            rest.send("POST", "/_nodes/reload_secure_settings", "");
            rest.send("DELETE", "/_snapshot/keys", "");
            bucket.stop(0);
        }
    }
}
