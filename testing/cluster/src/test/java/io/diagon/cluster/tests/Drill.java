package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of one section of a guide, which a test runs in their order. */
final class Drill {

    private final Deque<String> commands = new ArrayDeque<>();
    private final Map<String, String> values = new HashMap<>();

    Drill(String heading) {
        this("accidents.md", heading);
    }

    Drill(String guide, String heading) {
        String page = Repository.read(
                Repository.ROOT.resolve("docs/guides/operations").resolve(guide));
        assertThat(page).contains("\n## " + heading + "\n");
        String section = page.substring(page.indexOf("\n## " + heading) + 1).split("\n## ", 2)[0];
        Pattern.compile("(?s)```\n(.*?)```")
                .matcher(section)
                .results()
                .forEach(block -> block.group(1).lines().forEach(commands::add));
    }

    /** Sets the value of a word in capitals. */
    Drill with(String word, String value) {
        values.put(word, value);
        return this;
    }

    String next() {
        return Pattern.compile("\\b[A-Z_]+\\b")
                .matcher(commands.remove())
                .replaceAll(word -> Matcher.quoteReplacement(values.getOrDefault(word.group(), word.group())));
    }

    /** Returns all remaining commands as a script for the shell. */
    String script() {
        return Stream.generate(this::next).limit(commands.size()).collect(Collectors.joining("\n", "", "\n"));
    }

    /** Sends the next request until it succeeds, as an operator would, and returns its response. */
    RestClient.Response request(RestClient rest) {
        String[] parts = (next() + " ").split(" ", 3);
        AtomicReference<RestClient.Response> response = new AtomicReference<>();
        Poll.until(parts[1] + " succeeds", () -> {
            response.set(rest.send(parts[0], parts[1], parts[2].strip()));
            assertThat(response.get().status()).as(response.get().text()).isBetween(200, 299);
            return true;
        });
        return response.get();
    }

    /** Sends all remaining requests, and returns the last response. */
    RestClient.Response finish(RestClient rest) {
        RestClient.Response last = request(rest);
        return commands.isEmpty() ? last : finish(rest);
    }
}
