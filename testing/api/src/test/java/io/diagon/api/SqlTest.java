package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SqlTest extends SharedClusterTest {
    static ObjectNode body(String query) {
        return JsonMapper.shared().createObjectNode().put("query", query);
    }

    private static JsonNode post(JsonNode body) {
        return rest.send("POST", "/_plugins/_sql", body.toString()).json();
    }

    @BeforeAll
    static void fillIndices() throws Exception {
        send("PUT", "/staff", """
            {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, \
            "mappings": {"properties": {"team": {"type": "keyword"},
             "age": {"type": "integer"}, "tags": {"type": "keyword"}, "big": {"type": "long"}, \
            "extra": {"type": "flat_object"}}}}""");
        index(
                "staff",
                List.of(
                        """
                {"name": "Ann Lee", "team": "a", "age": 30, "tags": ["x", "y"], \
                "since": "2020-01-31T10:00:00Z", "big": 9007199254740993,
                 "home": {"city": "Oslo"}, "extra": {"k": "v"}}""",
                        "{\"name\": \"Bob Lee\", \"team\": \"a\", \"age\": 40, \"tags\": \"y\", "
                                + "\"since\": \"2021-06-01\", \"big\": 2, \"pay\": 1.1}",
                        "{\"name\": \"=Cy, \\\"Jr\\\"\", \"team\": \"b\", \"note\": \"short\"}",
                        "{\"age\": 25, \"note\": [\"short\", \"" + "long ".repeat(60) + "\"]}"));
        index("teams", List.of("{\"id\": \"a\", \"floor\": 1}", "{\"id\": \"c\", \"floor\": 3}"));
        fill("many", 0, 2500);
        send("PUT", "/odd", """
            {"mappings": {"_source": {"excludes": ["price"]}, "properties": {"ip": {"type": "ip"}, \
            "zero": {"type": "double"}, "k": {"type": "keyword", "copy_to": "every"},
             "every": {"type": "keyword", "fields": {"raw": {"type": "keyword"}}},
             "team": {"type": "alias", "path": "k"},
             "line": {"type": "text", "fields": {"words": {"type": "token_count", "analyzer": "standard"}}},
             "state": {"type": "keyword", "null_value": "none"}, "log": {"enabled": false},
             "code": {"type": "keyword", "fields": {"n": {"type": "integer", "ignore_malformed": true},
              "low": {"type": "keyword", "normalizer": "lowercase"}}},
             "at": {"type": "geo_point"}, "huge": {"type": "unsigned_long"}, \
            "price": {"type": "scaled_float", "scaling_factor": 100}}}}""");
        index("odd", """
            {"every": ["z", "a", "z"], "line": "a b", \
            "ip": "10.0.0.1", "zero": -0.0, "k": "ı", "at": [2, 1], "huge": 18446744073709551615, "price": 1.5}
            {"ip": "9.0.0.1", "zero": 0.0, "k": "I", "state": null, "f": 1073741824.0, "n": 1073741824, \
            "code": ["X", "2", "1", "01", "x"], "log": {"a.b.c": 1, "d": 2, "d.e": 3, "f..g": 4}, "log.a.h": 5}
            """.lines().toList());
        send("PUT", "/bare", "{}");
        send("PUT", "/carts", "{\"mappings\": {\"properties\": {\"item\": {\"type\": \"nested\"}}}}");
        index("carts", """
            {"id": 1, "item": [{"name": "tea", "n": 1}, {"name": "jam", "n": 2}]}
            {"id": 2, "item": {"name": "tea", "n": 2}}
            {"id": 3}
            """.lines().toList());
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
        SELECT 7 / 2, 7 / 0, 0.06 + 0.01, -7 % 3, "it's", 'a' = 'A', 'ab' LIKE 'A_' \
        => [[3,null,0.07,-1,"it's",false,true]]
        SELECT DATE '2020-01-31' + INTERVAL 1 MONTH, WEEK('2008-02-20', 1), DATE_FORMAT('1998-01-02', '%D %M') \
        => [["2020-02-29 00:00:00",8,"2nd January"]]
        SELECT date_format(since, 'yyyy-MM-dd HH:00:00.000'), count(*) FROM staff WHERE age > 25 GROUP BY 1 ORDER BY 1 \
        => [["2020-01-31 10:00:00.000",1],["2021-06-01 00:00:00.000",1]]
        SELECT date_format('2024-02-15 13:04:05.678', "EEE 'at' %T.SSSZ"), str_to_date('20240215', 'yyyyMMdd') \
        => [["Thu at 13:04:05.678Z","2024-02-15 00:00:00"]]
        SELECT '5%' LIKE '5!%' ESCAPE '!', '5x' LIKE '5\\%' ESCAPE '\\', 'a\\b' LIKE 'a\\_' ESCAPE '!' \
        => [[true,false,true]]
        SELECT age FROM staff WHERE age IS DISTINCT FROM 30 ORDER BY age => [[null],[25],[40]]
        SELECT count(*) FROM staff a JOIN staff b ON a.team IS NOT DISTINCT FROM b.team => [[6]]
        SELECT age FROM staff s WHERE age >= ALL (SELECT age FROM staff WHERE team = s.team) ORDER BY 1 => [[25],[40]]
        SELECT 26 > ANY (SELECT age FROM staff), 1 < ALL (SELECT age FROM staff), 1 = ALL (SELECT floor FROM teams) \
        => [[true,null,false]]
        SELECT ip FROM odd WHERE ip > SOME (SELECT ip FROM odd) => [["10.0.0.1"]]
        SELECT *, t.* FROM (SELECT age, team AS id FROM staff WHERE age = 30) s FULL JOIN teams t USING (id) \
        ORDER BY id => [["a",30,1,1,"a"],["c",null,3,3,"c"]]
        SELECT tags, grouping(tags), count(*) FROM staff GROUP BY ROLLUP(tags) ORDER BY 2, 1 \
        => [[null,0,2],["x",0,1],["y",0,2],[null,1,4]]
        SELECT team, age, count(*) FROM staff WHERE age > 25 GROUP BY 1, 2 WITH ROLLUP ORDER BY 1, 2 \
        => [[null,null,2],["a",null,2],["a",30,1],["a",40,1]]
        SELECT name, pay FROM staff WHERE pay = 1.1 => [["Bob Lee",1.1]]
        SELECT age FROM staff WHERE NOT age = 30 ORDER BY age DESC => [[40],[25]]
        SELECT age FROM staff ORDER BY age LIMIT 1, 2 => [[25],[30]]
        SELECT count(*) FROM staff WHERE age NOT IN (30, NULL) => [[0]]
        SELECT tags, home.city, extra.k, since FROM staff WHERE tags = 'x' \
        => [[["x","y"],"Oslo","v","2020-01-31 10:00:00"]]
        SELECT tags, count(*), avg(age) FROM staff GROUP BY tags => [[null,2,25.0],["x",1,30.0],["y",2,35.0]]
        SELECT sum(age), count(age) FROM staff WHERE age > 99 => [[null,0]]
        SELECT sum(big), max(big) FROM staff => [[9007199254740995,9007199254740993]]
        SELECT length(n), c FROM (SELECT note AS n, count(*) AS c FROM staff GROUP BY note) t ORDER BY 1 \
        => [[null,2],[5,2],[300,1]]
        SELECT team, count(*) FILTER (WHERE age > 35) AS old FROM staff GROUP BY 1 HAVING old > 0 => [["a",1]]
        SELECT count(DISTINCT tags), max(since), min(name) FROM staff WHERE team = 'a' \
        => [[2,"2021-06-01 00:00:00","Ann Lee"]]
        SELECT age FROM staff WHERE match(name, 'ann') OR age + 1 = 26 ORDER BY -age => [[30],[25]]
        SELECT sum(CASE WHEN big < 9 THEN big * big END) FROM staff => [[4]]
        SELECT count(DISTINCT x) FROM (SELECT (floor - 2) * 0.0 AS x FROM teams LIMIT 5) t => [[1]]
        SELECT DISTINCT ip FROM odd WHERE ip BETWEEN '9.0.0.0' AND '10.0.0.255' ORDER BY ip \
        => [["9.0.0.1"],["10.0.0.1"]]
        SELECT min(ip), max(ip) FROM odd => [["9.0.0.1","10.0.0.1"]]
        SELECT count(*) FROM odd WHERE zero = 0 AND zero >= 0 AND NOT zero < 0 => [[2]]
        SELECT k LIKE 'i', at, huge FROM odd ORDER BY ip \
        => [[true,null,null],[false,{"lat":1,"lon":2},18446744073709551615]]
        SELECT huge % 10, huge - 1, huge = 18446744073709551614 FROM odd WHERE huge > 1 \
        => [[5,18446744073709551614,false]]
        SELECT CAST(pay AS double), pay * 2.0, coalesce(pay, 0.5) FROM staff WHERE pay + 0.0 = 1.1 => [[1.1,2.2,1.1]]
        SELECT CAST(pay AS double), sum(pay * 2.0) FROM staff WHERE pay > 1 GROUP BY 1 => [[1.1,2.2]]
        SELECT every, every.raw FROM odd WHERE zero = 0 ORDER BY ip => [["I","I"],[["z","a","z","ı"],["z","a","z","ı"]]]
        SELECT team FROM `odd,staff` WHERE team < 'b' ORDER BY 1 => [["I"],["a"],["a"]]
        SELECT id FROM carts WHERE match(item.name, 'tea') AND NOT query_string('item.name:ja*') => [[2]]
        SELECT sum(item.n * length(item.name)) OVER (), count(item.n) OVER (ORDER BY id DESC) FROM carts \
        => [[15,0],[15,1],[15,3]]
        SELECT k, sum(n) FROM (SELECT item.name AS k, item.n AS n FROM carts UNION ALL SELECT 'tea', 9) t GROUP BY k \
        => [["jam",2],["tea",12]]
        SELECT count(*) OVER (PARTITION BY array(0, id)) FROM carts => [[1],[1],[1]]
        SELECT CAST(1.256 AS decimal(10, 2)), CAST('abc' AS varchar(2)), sum(CAST(age / 2.0 AS int)) FROM staff \
        => [[1.26,"ab",47]]
        SELECT id FROM teams WHERE EXISTS (SELECT 1 FROM staff WHERE team = id LIMIT 1 OFFSET 1) => [["a"]]
        SELECT count(DISTINCT text), count(*) FROM many => [[2500,2500]]
        SELECT count(DISTINCT n) FROM many WHERE n >= 100 => [[2400]]
        SELECT name, highlight(name) FROM staff WHERE match(name, 'ann lee', operator='AND') \
        => [["Ann Lee",["<em>Ann</em> <em>Lee</em>"]]]
        SELECT floor, sum(age) FROM staff s JOIN teams t ON s.team = t.id WHERE match(s.name, 'lee') GROUP BY floor \
        => [[1,70]]
        SELECT team, id FROM staff FULL JOIN teams ON team = id AND age < 35 ORDER BY 1, 2 \
        => [[null,null],[null,"c"],["a",null],["a","a"],["b",null]]
        SELECT age FROM teams t JOIN staff s ON team = id \
        WHERE multi_match('query'='ann', 'fields'='name') AND query_string([t.id^2], 'a') => [[30]]
        SELECT item.name, sum(item.n) FROM carts WHERE id < 3 GROUP BY ROLLUP(1) ORDER BY 1 \
        => [[null,5],["jam",2],["tea",3]]
        SELECT count(*) FROM staff WHERE pay <= ALL (SELECT pay FROM staff WHERE pay > 0) => [[1]]
        SELECT id FROM teams GROUP BY ROLLUP(id) ORDER BY id => [[null],["a"],["c"]]
        SELECT count(*) FROM staff, teams, many WHERE team = id AND n = age + floor => [[2]]
        SELECT age FROM staff s WHERE age = (SELECT max(age) FROM staff WHERE team = s.team) => [[40]]
        SELECT id, (SELECT count(*) FROM staff WHERE team = id) FROM teams ORDER BY id => [["a",2],["c",0]]
        SELECT id FROM teams WHERE NOT EXISTS (SELECT 1 FROM staff WHERE team = id) => [["c"]]
        SELECT id FROM teams WHERE id NOT IN (SELECT team FROM staff) => []
        WITH t AS (SELECT team FROM staff) SELECT * FROM t EXCEPT SELECT id FROM teams UNION ALL SELECT 'z' ORDER BY 1 \
        => [[null],["b"],["z"]]
        SELECT nested(item.*) FROM carts WHERE match(id, 1) ORDER BY nested(item.n, item) DESC => [[2,"jam"],[1,"tea"]]
        SELECT nested(item.name), sum(nested(item.n)) FROM carts WHERE nested(item.n) > 1 GROUP BY 1 \
        => [["jam",2],["tea",2]]
        SELECT id FROM carts WHERE nested(item.name) = 'tea' AND nested(item.n) = 2 ORDER BY id => [[1],[2]]
        SELECT id FROM carts WHERE nested(item, item.name = 'tea' AND item.n = 2) => [[2]]
        SELECT id, name FROM carts c, c.item i WHERE i.n = 2 AND match(id, 1) => [[1,"jam"]]
        SELECT id, i.name FROM carts c LEFT JOIN c.item i ON i.n > id ORDER BY id => [[1,"jam"],[2,null],[3,null]]
        SELECT t.id, i.* FROM carts c, c.item i JOIN teams t ON floor = i.n => [["a",1,"tea"]]
        SELECT id FROM carts c WHERE NOT EXISTS (SELECT * FROM c.item i WHERE i.name = 'tea' AND n = 2) ORDER BY id \
        => [[1],[3]]
        SELECT sum(item.n * length(item.name)), count(item.n), sum(id) FROM carts => [[15,3,6]]
        SELECT DISTINCT item.name, item.n FROM carts WHERE id = 1 => [["jam",2],["tea",1]]
        SELECT CAST(pay AS string), json_array(pay), take(pay, 1) FROM staff WHERE pay > 1 GROUP BY pay \
        => [["1.1","[1.1]",[1.1]]]
        SELECT state FROM odd WHERE state = 'none' => [[null]]
        SELECT `extra.k` FROM staff WHERE match(extra.k, 'v') => [["v"]]
        SELECT line.words FROM odd WHERE line.words > 1 => [[2]]
        SELECT f = n, f IN (SELECT n FROM odd) FROM odd WHERE f = n => [[true,true]]
        SELECT count(*) FROM odd a JOIN odd b ON a.f = b.n => [[1]]
        SELECT code.n, code.low FROM odd WHERE n > 0 => [[[null,2,1,1,null],["x","2","1","01","x"]]]
        SELECT log, log.a.b, log.d.e FROM odd WHERE n > 0 \
        => [[{"d":2,"d.e":3,"f..g":4,"a":{"h":5,"b":{"c":1}}},{"c":1},3]]
        SELECT huge DIV 1, floor(huge) = huge, ceil(huge) = huge, huge DIV 0, 1.5 DIV 0 FROM odd WHERE huge > 1 \
        => [[18446744073709551615,true,true,null,null]]
        SELECT count(*) FROM odd WHERE ip < 'fe80::1%eth9' AND ip <> 'fe80::1%eth9' => [[2]]
        SELECT count(*) OVER (PARTITION BY split(if(floor = 1, 'a;b;c', 'a;b, c'), ';')) FROM teams => [[1],[1]]
        WITH w (a, b) AS (SELECT 1, 2) SELECT c FROM (SELECT b FROM w) t (c) => [[2]]
        SELECT age, id FROM staff LEFT JOIN teams ON (age = 30 AND id = 'a') OR (age = 40 AND id = 'c') ORDER BY 1 \
        => [[null,null],[25,null],[30,"a"],[40,"c"]]
        SELECT * FROM bare => []
        SELECT count(*) FROM (SELECT DISTINCT * FROM bare UNION SELECT * FROM bare) t, teams WHERE floor = 0 => [[0]]
        SELECT * FROM bare a, bare b => []
        SELECT truncate(CAST(4.99 AS float), 2) => [[4.99]]
        SELECT rank() OVER (ORDER BY team), sum(age) OVER (ORDER BY team) FROM staff => [[1,25],[2,95],[2,95],[4,95]]
        SELECT lag(age) OVER (ORDER BY age), max(age) OVER (ORDER BY age ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING) \
        FROM staff => [[null,25],[null,30],[25,40],[30,40]]
        """)
    void aQueryHasTheseRows(String query, String rows) {
        JsonNode response = post(body(query));
        assertThat(response.path("datarows").toString()).as(response.toString()).isEqualTo(rows);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
        SELECT agee FROM staff => unknown field [agee] did you mean [age]? (line 1, column 8
        SELECT uper(name) FROM staff => unknown function [uper] did you mean [upper]?
        SELECT age FROM staff WHERE => expected an expression (line 1, column 28, at the end)
        SELECT age, count(*) FROM staff => [age] must be in GROUP BY
        SELECT age FROM staff WHERE since > 'soon' => the value is no timestamp [soon] (line 1, column 35
        SELECT upper(tags) FROM staff => several values
        SELECT sum(length(tags)) FROM staff => several values
        SELECT max(big * big) FROM staff => out of range
        SELECT (SELECT age FROM staff) => more than one row
        SELECT 9223372036854775807 + 1 => out of range
        SELECT age FROM staff WHERE match(name, 'lee') OR upper(team) = 'B' => a relevance function must be in WHERE
        SELECT max(CAST(big AS int)) FROM staff => out of range
        SELECT sum(price) FROM odd => excludes a field from _source
        SELECT i.nam FROM carts c, c.item i => unknown field [i.nam]
        SELECT 1 FROM staff JOIN teams USING (age) => unknown field [age]
        SELECT grouping(age) FROM staff GROUP BY ROLLUP(team) => [grouping] takes keys of GROUP BY
        SELECT 'a' LIKE 'a' ESCAPE '!!' => ESCAPE takes one character
        SELECT date_format(since, 'ddd') FROM staff => repeats a letter too often [ddd]
        SELECT sum(item.n) OVER (PARTITION BY item.name) FROM carts => several partitions
        SELECT k, sum(n) FROM (SELECT item.name AS k, item.n AS n FROM carts UNION SELECT 'tea', 9) t GROUP BY k \
        => only UNION ALL
        SELECT * FROM (SELECT 1, 2) t (a) => a name for each column
        SELECT 1e30 DIV 1 => out of range
        DELETE FROM staff => expected SELECT
        """)
    void aMistakeIsNamed(String query, String details) {
        JsonNode response = post(body(query));
        assertThat(response.at("/error/details").asString(""))
                .as(response.toString())
                .contains(details);
        assertThat(response.path("status").asInt()).isEqualTo(400);
    }

    @Test
    @Tag("full")
    void slowSearchesInATextAreStopped() {
        aMistakeIsNamed("SELECT repeat('a', 60) REGEXP '(.*a){30}b'", "steps for one value");
        aMistakeIsNamed("SELECT locate(concat(repeat('a', 1000), 'b'), repeat('a', 999999))", "steps for one value");
    }

    @Test
    void deepQueriesAreRefused() {
        for (String query : List.of(
                "SELECT " + "(".repeat(5000) + "1",
                "SELECT 1" + " + 1".repeat(5000),
                "SELECT " + "NOT ".repeat(5000) + "true")) {
            assertThat(post(body(query)).at("/error/details").asString()).contains("at most");
        }
    }

    @Test
    void theSchemaHasNamesAliasesAndTheTypesOfTheMapping() {
        ObjectNode request = body("SELECT s.name, since AS t, age + ?, home FROM staff s WHERE team = ?");
        request.set(
                "parameters",
                JsonMapper.shared()
                        .readTree("[{\"type\": \"double\", \"value\": 1}, {\"type\": \"string\", \"value\": \"a\"}]"));
        request.set("filter", JsonMapper.shared().readTree("{\"range\": {\"age\": {\"lt\": 35}}}"));
        assertThat(post(request).toString()).isEqualTo("""
            {"schema":[{"name":"name","type":"text"},{"name":"since","alias":"t","type":"timestamp"},{"name":"age + \
            ?","type":"double"},\
            {"name":"home","type":"object"}],"datarows":[["Ann Lee","2020-01-31 \
            10:00:00",31.0,{"city":"Oslo"}]],"total":1,"size":1,"status":200}""");
        assertThat(post(body("SHOW TABLES LIKE 't%'")).at("/datarows/0/2").asString())
                .isEqualTo("teams");
        assertThat(post(body("DESCRIBE TABLES LIKE 'staff' COLUMNS LIKE 'si%'"))
                        .at("/datarows/0/5")
                        .asString())
                .isEqualTo("timestamp");
    }

    @Test
    void csvEscapesFormulasAndRawDoesNot() throws Exception {
        String query = body("SELECT name AS n, age FROM staff WHERE team = 'b'").toString();
        assertThat(send("POST", "/_plugins/_sql?format=csv", query)).isEqualTo("n,age\n\"'=Cy, \"\"Jr\"\"\",");
        assertThat(send("POST", "/_plugins/_sql?format=raw", query)).isEqualTo("n|age\n\"=Cy, \"\"Jr\"\"\"|");
    }

    @Test
    void aCursorReturnsEachRowOnce() throws Exception {
        List<Integer> numbers = new ArrayList<>();
        JsonNode page =
                post(body("SELECT n * 2 FROM many WHERE n < 250 ORDER BY n").put("fetch_size", 100));
        assertThat(page.path("total").asInt()).isEqualTo(250);
        while (true) {
            page.path("datarows").forEach(row -> numbers.add(row.get(0).asInt() / 2));
            if (!page.has("cursor")) {
                break;
            }
            page = post(page.asObject().retain("cursor"));
        }
        assertThat(numbers).isEqualTo(IntStream.range(0, 250).boxed().toList());
        JsonNode cursor =
                post(body("SELECT n FROM many").put("fetch_size", 1)).asObject().retain("cursor");
        send("POST", "/_plugins/_sql/close", cursor.toString());
        assertThat(post(cursor).path("status").asInt()).isEqualTo(404);
    }

    @Test
    void theEngineFiltersSortsAndGroups() throws Exception {
        String groups = send(
                "POST",
                "/_plugins/_sql/_explain",
                body("SELECT team, sum(age) FROM staff WHERE name LIKE 'a%' GROUP BY team")
                        .toString());
        assertThat(groups)
                .contains("GroupSearch", "is_grouped", "wildcard")
                .doesNotContain("HashAggregate", "\"Filter\"");
        String rows = send(
                "POST",
                "/_plugins/_sql/_explain",
                body("SELECT age FROM staff WHERE age > 1 ORDER BY since LIMIT 3")
                        .toString());
        assertThat(rows).contains("size: 3", "source_filter").doesNotContain("\"Sort\"");
    }

    @Test
    void limitsOfRowsAndOfMemoryAreNeverSilent() throws Exception {
        send(
                "PUT",
                "/_cluster/settings",
                "{\"transient\": {\"plugins.query.size_limit\": 5, \"indices.breaker.request.limit\": \"20mb\","
                        + " \"plugins.query.spill_limit\": \"0b\"}}");
        try {
            JsonNode cut = post(body("SELECT n FROM many"));
            assertThat(cut.path("datarows")).hasSize(5);
            assertThat(cut.path("truncated").asBoolean()).isTrue();
            assertThat(post(body("SELECT count(DISTINCT a.n * 10000 + b.n) FROM many a, many b"))
                            .path("status")
                            .asInt())
                    .isEqualTo(429);
        } finally {
            send("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
        sql.enabled => false => SELECT 1 => disabled
        ppl.enabled => false => source=teams => disabled
        sql.cursor.keep_alive => 99d => SELECT n FROM many => too large
        query.memory_limit => 1kb => SELECT count(*) FROM many a JOIN many b USING (n) => memory_limit
        ppl.query.timeout => 1ms => source=many | cross join on true many | cross join on true many | stats c => cancel
        ppl.syntax.legacy.preferred => false => source=staff | stats c by team | eval c = c / 4 => [[0.5,"a"]
        ppl.pattern.mode => AGGREGATION => source=teams | patterns id => pattern_count
        """)
    void aSettingHasItsEffect(String setting, String value, String query, String part) {
        String change = "{\"transient\": {\"plugins." + setting + "\": %s}}";
        rest.put("/_plugins/_query/settings", change.formatted('"' + value + '"'));
        try {
            String path = query.startsWith("SELECT") ? "/_plugins/_sql" : "/_plugins/_ppl";
            assertThat(rest.send("POST", path, body(query).put("fetch_size", 1).toString())
                            .json()
                            .toString())
                    .contains(part);
        } finally {
            rest.put("/_plugins/_query/settings", change.formatted("null"));
        }
    }

    @Test
    void theRouteOfTheSettingsRefusesOthers() {
        assertThat(rest.send("PUT", "/_plugins/_query/settings", "{\"transient\": {\"*\": null}}")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aDateIsComparedWithATextInItsFormat() {
        rest.put(
                "/films",
                "{\"mappings\": {\"properties\": {\"out\": {\"type\": \"date\", \"format\": \"dd-MMM-yy\"}}}}");
        rest.put("/films/_doc/1?refresh=true", "{\"out\": \"03-Jan-24\"}");
        aQueryHasTheseRows("SELECT '02-Feb-24' < out FROM films WHERE out = '03-Jan-24'", "[[false]]");
    }

    @Test
    void aQueryIsATaskThatCanBeCancelled() throws Exception {
        CompletableFuture<JsonNode> endless = CompletableFuture.supplyAsync(
                () -> post(body("SELECT count(*) FROM many a, many b, many c WHERE a.n + b.n < c.n")));
        Poll.until(
                "the query is a task",
                () -> rest.text("GET", "/_tasks?detailed&actions=*/sql", "").contains("many c"));
        send("POST", "/_tasks/_cancel?actions=*/sql", "");
        assertThat(endless.join().at("/error/type").asString()).isEqualTo("task_cancelled_exception");
    }
}
