package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.engine.Workload.QuerySpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Queries from a file with one JSON object per line: {@code query} in the notation
 * {@code word +required -forbidden "a phrase"}, and {@code tags}. The first tag is the class of the query.
 */
final class QueryFile {
    private static final Pattern CLAUSE = Pattern.compile("([+-]?)(?:\"([^\"]*)\"|(\\S+))");

    private QueryFile() {}

    /**
     * Returns three searches for each query, by class: the top 10 hits with a lower bound of the total, the top 100
     * with the exact total, and only the total.
     */
    static Map<String, List<Workload>> read(Path file, int threshold) throws IOException {
        ObjectMapper json = new ObjectMapper();
        Map<String, List<Workload>> classes = new LinkedHashMap<>();
        for (String line : Files.readAllLines(file)) {
            JsonNode query = json.readTree(line);
            String tag = query.path("tags").path(0).asString("query");
            QuerySpec spec = parse(query.path("query").asString());
            String top = "file: " + tag + ", top 10";
            String counted = "file: " + tag + ", top 100 and count";
            String count = "file: " + tag + ", count";
            add(classes, Workload.hits(top, spec, threshold));
            add(classes, new Workload(counted, spec, 100, Workload.Order.SCORE, Workload.EXACT, Workload.Buckets.NONE));
            add(classes, Workload.count(count, spec));
        }
        return classes;
    }

    private static void add(Map<String, List<Workload>> classes, Workload workload) {
        classes.computeIfAbsent(workload.type(), type -> new ArrayList<>()).add(workload);
    }

    static QuerySpec parse(String query) {
        List<QuerySpec> must = new ArrayList<>();
        List<QuerySpec> should = new ArrayList<>();
        List<QuerySpec> mustNot = new ArrayList<>();
        Matcher clause = CLAUSE.matcher(query);
        while (clause.find()) {
            List<QuerySpec> into =
                    switch (clause.group(1)) {
                        case "+" -> must;
                        case "-" -> mustNot;
                        default -> should;
                    };
            if (clause.group(2) == null) {
                words(clause.group(3)).forEach(word -> into.add(new QuerySpec.Word(word)));
            } else {
                List<String> phrase = words(clause.group(2));
                into.add(phrase.size() == 1 ? new QuerySpec.Word(phrase.getFirst()) : new QuerySpec.Phrase(phrase));
            }
        }
        boolean one = must.size() + should.size() == 1 && mustNot.isEmpty();
        return one ? (must.isEmpty() ? should : must).getFirst() : new QuerySpec.Bool(must, should, mustNot);
    }

    private static List<String> words(String text) {
        return Pattern.compile("[^\\p{L}\\p{N}]+")
                .splitAsStream(text.toLowerCase(Locale.ROOT))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
