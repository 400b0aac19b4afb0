package io.diagon.spark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** The secure cluster that {@code spark/test} has started, and a Spark with two executor processes. */
final class Clusters {
    private static final Path DIRECTORY = Path.of(System.getProperty("diagon.directory"));
    static final Map<String, String> LOGIN = login();

    static final Client ADMIN = new Client(Options.parse(LOGIN));
    static final SparkSession SPARK = SparkSession.builder()
            .master("local-cluster[2,1,1024]")
            .config(
                    "spark.executor.extraClassPath",
                    Path.of("target/classes").toAbsolutePath() + ":"
                            + Path.of("target/test-classes").toAbsolutePath())
            .config("spark.executor.extraJavaOptions", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
            .config("spark.executorEnv.JAVA_HOME", System.getProperty("java.home"))
            .config("spark.ui.enabled", false)
            .config("spark.sql.warehouse.dir", "target/warehouse")
            .config("spark.sql.session.timeZone", "UTC")
            .config("spark.sql.shuffle.partitions", 4)
            .config("spark.sql.adaptive.enabled", false) // it would run such small joins in one task
            .getOrCreate();

    private Clusters() {}

    private static Map<String, String> login() {
        try {
            return Map.of(
                    "url", System.getProperty("diagon.url"),
                    "index", "*",
                    "ca", DIRECTORY.resolve("security/ca/ca.crt").toString(),
                    "user", "admin",
                    "password",
                            Files.readString(DIRECTORY.resolve("security/admin-password"))
                                    .strip());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static DataFrameReader read(String index) {
        return SPARK.read().format("diagon").options(LOGIN).option("index", index);
    }

    static DataFrameWriter<Row> write(Dataset<Row> rows, String index) {
        return rows.write().format("diagon").mode("append").options(LOGIN).option("index", index);
    }

    /** @param body JSON with single quotes */
    static JsonNode call(String method, String path, String body) {
        return ADMIN.retry(() -> ADMIN.call(method, path, body.replace('\'', '"')));
    }

    /** Creates an index of two shards, one on each data node. */
    static void create(String index, String properties, Stream<String> documents) {
        call("PUT", "/" + index, """
                {'settings': {'number_of_shards': 2, 'number_of_replicas': 0,
                              'routing.allocation.total_shards_per_node': 1},
                 'mappings': {'properties': {%s}}}""".formatted(properties));
        String bulk = documents.map(each -> "{'index': {}}\n" + each + "\n").collect(Collectors.joining());
        assertThat(call("POST", "/" + index + "/_bulk?refresh=true", bulk).findValues("error"))
                .isEmpty();
    }

    /** Reads the documents without the connector, as sorted JSON. */
    static List<String> search(String index) {
        return call("POST", "/" + index + "/_search?size=10000", "").findValues("_source").stream()
                .map(JsonNode::toString)
                .sorted()
                .toList();
    }

    /** Runs a command of {@code bin/local-cluster}. */
    static void control(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("../bin/local-cluster", "--dir", DIRECTORY.toString()));
        command.addAll(1, List.of(arguments));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }

    static List<ProcessHandle> executors() {
        return ProcessHandle.current().children().toList();
    }
}
