package io.diagon.comparison;

import io.diagon.benchmarks.rest.OpenSearchServer;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Moves the documents of Elasticsearch 7 and OpenSearch 2. */
@Tag("full")
class OlderServersMigrationTest {
    private static final Path JDK = Path.of(
            "/usr/lib/jvm/java-17-openjdk-" + System.getProperty("os.arch").replace("aarch64", "arm64"));

    abstract static class FromOlder extends MigrationCases {
        private final Path distribution;
        private OpenSearchServer server;

        FromOlder(String name) {
            distribution = OpenSearchServer.DISTRIBUTION.resolveSibling(name);
        }

        @Override
        RestClient startOld(LocalCluster cluster) throws Exception {
            Tools.require(
                    "JDK 17, and mvn -f testing/benchmarks/opensearch/pom.xml -Polder package",
                    Files.exists(JDK) && Files.exists(distribution));
            server = OpenSearchServer.startOlder(distribution, JDK);
            return new RestClient(server.url());
        }

        @AfterAll
        void stopOld() throws IOException {
            if (server != null) {
                server.close();
            }
        }
    }

    @Nested
    class Elasticsearch7 extends FromOlder {
        Elasticsearch7() {
            super("elasticsearch-7.10.2");
        }
    }

    @Nested
    class OpenSearch2 extends FromOlder {
        OpenSearch2() {
            super("opensearch-2.19.6");
        }
    }
}
