package io.diagon.spark;

import static io.diagon.spark.Clusters.read;
import static io.diagon.spark.Clusters.search;
import static io.diagon.spark.Clusters.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.apache.spark.SparkException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Spark joins two indices and writes the result, which has equal rows and no ids. DuckDB runs the same statement. */
class JoinTest {
    private static final String JOIN = """
            select name, country, cents from orders left join customers on customer = id
            where cents >= 3 and state <> 'returned'""";

    private static List<String> expected;

    @BeforeAll
    static void createTables() throws SQLException {
        try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
                Statement sql = duckDb.createStatement()) {
            sql.execute("""
                    create table customers as select range id, 'Zoë ' || range as name,
                      ['de', 'jp', null][range % 3 + 1] country from range(300);
                    create table orders as select hash(range) % 320 customer, hash(range + 1) % 20 cents,
                      ['paid', 'sent', 'returned', null][range % 4 + 1] state from range(12000)""");
            Clusters.create("customers", "'country': {'type': 'keyword'}", rows(sql, "from customers").stream());
            Clusters.create("orders", "'state': {'type': 'keyword'}", rows(sql, "from orders").stream());
            expected = rows(sql, JOIN);
        }
        assertThat(Set.copyOf(expected)).hasSizeBetween(1000, expected.size() - 1000);
    }

    /** Returns sorted JSON without nulls. */
    private static List<String> rows(Statement sql, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = sql.executeQuery("select json_merge_patch('{}', to_json(t)) from (" + query + ") t")) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        }
        return rows.stream().sorted().toList();
    }

    private static Dataset<Row> join(Map<String, String> options) {
        for (String index : List.of("orders", "customers")) {
            read(index).options(options).load().createOrReplaceTempView(index);
        }
        return Clusters.SPARK.sql(JOIN);
    }

    @Test
    void equalsDuckDb() {
        write(join(Map.of("slices", "5")), "joined").save();
        assertThat(search("joined")).isEqualTo(expected);
    }

    @Test
    void equalsDuckDbWhenAnExecutorIsKilledWhileItWrites() throws IOException {
        CountDownLatch killed = new CountDownLatch(1);
        // An executor sends one request at a time. So the fourth comes from the other one while the third waits.
        try (Proxy proxy = new Proxy("_bulk", (call, number) -> {
            byte[] response = call.forward();
            if (number == 3) {
                killed.await();
            } else if (number == 4) {
                Clusters.executors().get(0).destroyForcibly();
                killed.countDown();
            }
            return response;
        })) {
            Dataset<Row> join = join(Map.of());
            join.count();
            List<ProcessHandle> executors = Clusters.executors();
            write(join, "killed")
                    .option("url", proxy.url())
                    .option("bulk_bytes", 20_000)
                    .save();
            assertThat(executors).extracting(ProcessHandle::isAlive).containsExactlyInAnyOrder(true, false);
        }
        assertThat(search("killed")).isEqualTo(expected);
    }

    @Test
    void theLossOfADataNodeFailsAReadAndDelaysAWrite() throws IOException, InterruptedException {
        try (Proxy proxy = new Proxy("\"slice\"", (call, number) -> {
            if (number > 1) {
                Clusters.control("stop-node", "--kill", "data-node-1");
            }
            return call.forward();
        })) {
            Dataset<Row> join = join(Map.of("url", proxy.url(), "timeout_seconds", "10"));
            assertThatThrownBy(write(join, "lost")::save)
                    .isInstanceOf(SparkException.class)
                    .hasMessageContaining("Diagon answered");
            assertThatThrownBy(join::count).as("a new scan without a shard").hasMessageContaining("Diagon answered");
        } finally {
            Clusters.control("start-node", "data-node-1");
        }
        Clusters.call("PUT", "/lost?wait_for_active_shards=all", "{'settings': {'number_of_shards': 4}}");
        try (Proxy proxy = new Proxy("_bulk", (call, number) -> {
            if (number == 3) {
                Clusters.control("stop-node", "--kill", "data-node-1");
            }
            return call.forward();
        })) {
            write(join(Map.of()), "lost")
                    .option("url", proxy.url())
                    .option("bulk_bytes", 20_000)
                    .save();
            assertThat(search("lost")).isEqualTo(expected);
        } finally {
            Clusters.control("start-node", "data-node-1");
        }
    }
}
