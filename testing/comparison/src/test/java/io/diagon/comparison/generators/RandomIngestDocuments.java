package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Draws documents with a field for each kind of text that ingest processors read. */
final class RandomIngestDocuments extends RandomParts {
    private static final String CHROME =
            "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko)"
                    + " Chrome/116.0.5845.97 Safari/537.36";
    private static final String SAFARI = "Mozilla/5.0 (iPhone; CPU iPhone OS 16_5 like Mac OS X) AppleWebKit/605.1.15"
            + " (KHTML, like Gecko) Version/16.5 Mobile/15E148 Safari/604.1";

    RandomIngestDocuments(RandomSource random) {
        super(random);
    }

    Map<String, Object> next() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("text", one(List.of("some text", "42", "true", "0x1F", " x ", "ünï")));
        document.put("target", one(List.of("text", "other", "object.other")));
        document.put("words", new ArrayList<>(List.of("one", "Two", "three")));
        document.put("number", one(List.of(5, -3, 5_000_000_000L, 1_500_000_000)));
        document.put("decimal", one(List.of(1.5, -0.25, 1e20)));
        document.put("flag", random.nextBoolean());
        document.put("nothing", null);
        document.put("numbers", List.of(3, 1, 2));
        document.put("object", Map.of("name", one(List.of("n", "7")), "list", List.of("x", "y"), "a.b", 1));
        document.put("objects", List.of(Map.of("name", "a"), Map.of("name", 5)));
        document.put("csv", one(List.of("a,b,c", "1,'x,y',3", "\"q\"\"q\",,z", " a ; b", "\"open", "a,b'c", "")));
        document.put("pairs", one(List.of("x=1 y=2", "x=(1)&z=' 5 '", "x=1 x=2 xx=3", "broken", "x==1")));
        document.put("line", one(List.of("1.2.3.4 GET 512", "a  b c d", "k=v rest of it", "12.5")));
        document.put(
                "date", one(List.of("2020-05-01", "2020-05-01T10:00:00+02:00", "01/02/2021 10:30", "2020-02-30", "x")));
        document.put("millis", one(List.of("1500000000000", 1_500_000_000_000L, 1_500_000_000.5)));
        document.put("url", one(List.of("a%20b+c", "%zz", "x")));
        document.put(
                "html",
                one(List.of(
                        "<p>a</p> b", "x &lt; <b>y</b>", "<script>z</script>q", "a < b > c", "<br/>&nbsp;&eacute;")));
        document.put("json", one(List.of("{\"x\":1}", "[1,2.5]", "5", "\"s\"", "null", "{broken")));
        document.put("agent", one(List.of(CHROME, SAFARI, "curl/8.1.2", "unknown")));
        document.put("size", one(List.of("2kb", "5", "1.5mb", "7b")));
        return document;
    }
}
