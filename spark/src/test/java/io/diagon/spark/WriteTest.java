package io.diagon.spark;

import static io.diagon.spark.Clusters.SPARK;
import static io.diagon.spark.Clusters.call;
import static io.diagon.spark.Clusters.search;
import static io.diagon.spark.Clusters.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Test;

/** Writes keep each row exactly once. */
class WriteTest {
    /** One partition with each row twice, in another order for each attempt. */
    private static Dataset<Row> shuffledRows() {
        MapPartitionsFunction<Long, Long> shuffle = numbers -> {
            List<Long> all = new ArrayList<>();
            numbers.forEachRemaining(all::add);
            Collections.shuffle(all);
            return all.iterator();
        };
        return SPARK.range(0, 400, 1, 1)
                .mapPartitions(shuffle, Encoders.LONG())
                .selectExpr("value % 200 `@timestamp`", "'x' `host.name`");
    }

    private static void assertHasAllRows(String index) {
        assertThat(search(index))
                .containsExactlyInAnyOrderElementsOf(shuffledRows().toJSON().collectAsList());
    }

    /** Spark speculates only on another host. So the test delays a request of one attempt until the next has ended. */
    @Test
    void attemptsThatOverlapInAnotherOrderWriteEachRowOnce() throws IOException {
        call("PUT", "/_index_template/stream", "{'index_patterns': ['by-create'], 'data_stream': {}}");
        for (String operation : List.of("index", "create")) {
            String index = "by-" + operation;
            AtomicReference<Proxy.Call> late = new AtomicReference<>();
            try (Proxy proxy = new Proxy("_bulk", (call, number) -> {
                if (number == 3) {
                    late.set(call);
                    throw new StatusException(500, "this attempt fails");
                }
                return call.forward();
            })) {
                write(shuffledRows(), index)
                        .options(Map.of("url", proxy.url(), "operation", operation, "bulk_bytes", "5000"))
                        .save();
            }
            late.get().forward();
            call("POST", "/" + index + "/_refresh", "");
            assertHasAllRows(index);
        }
        write(shuffledRows(), "by-index").save();
        assertThat(search("by-index")).as("a second job appends").hasSize(800);
    }

    @Test
    void repeatsRefusedRequestsAndOnlyTheRefusedDocuments() throws IOException {
        List<Long> sizes = Collections.synchronizedList(new ArrayList<>());
        try (Proxy proxy = new Proxy("_bulk", (call, number) -> {
            sizes.add(call.body().lines().count() / 2);
            if (number <= 5) { // more than the attempts of a task
                throw new StatusException(429, "busy");
            } else if (number == 6) {
                Proxy.Call others =
                        new Proxy.Call("POST", call.path(), call.body().split("\n", 3)[2]);
                JsonNode response = Client.JSON.readTree(others.forward());
                response.withArrayProperty("items")
                        .insertObject(0)
                        .putObject("index")
                        .put("status", 429);
                return Client.JSON.writeValueAsBytes(response);
            }
            return call.forward();
        })) {
            write(shuffledRows(), "busy").option("url", proxy.url()).save();
        }
        assertThat(sizes).hasSize(7).endsWith(400L, 1L);
        assertHasAllRows("busy");
    }

    @Test
    void writesEachTypeWithIdAndRouting() {
        write(SPARK.sql("""
                select 7 _id, 'r' _routing, true b, 1Y y, 0.1F f, 1.25 d, X'FF' bytes, date'1500-01-02' day, null none,
                timestamp'2025-01-02 03:04:05.678901' at, array(struct('a\\n' s), null) list,
                map(1, 2L) m"""), "types").save();
        assertThat(search("types")).containsExactly("""
                {"b":true,"y":1,"f":0.1,"d":1.25,"bytes":"/w==","day":"1500-01-02","at":"2025-01-02T03:04:05.678901Z",\
                "list":[{"s":"a\\n"},null],"m":{"1":2}}""");
        assertThat(call("POST", "/types/_search", "").toString()).contains("\"_id\":\"7\"", "\"_routing\":\"r\"");
        write(SPARK.sql("select 7 y"), "types").option("id", "y").save();
        assertThat(search("types")).containsExactly("{\"y\":7}");
    }

    @Test
    void failsForRowsThatItCannotWrite() {
        Clusters.create("strict", "'n': {'type': 'long'}", Stream.of("{}"));
        Map.of(
                        "'x' n",
                        "mapper_parsing_exception",
                        "string(null) _id",
                        "a row has no id",
                        "array(map(1, 2)) m",
                        "needs the option [id]",
                        "interval 1 day i",
                        "cannot hold the type")
                .forEach((column, error) -> assertThatThrownBy(write(SPARK.sql("select " + column), "strict")::save)
                        .hasStackTraceContaining(error));
    }
}
