package io.diagon.spark;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.Serializable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The options of a read or a write, which {@code docs/guides/dataframes.md} describes. The driver parses them, and
 * sends them to the executors. A text that was not given is empty.
 *
 * @param authorization the value of that header
 * @param authorities certificates in PEM
 * @param slices 0: one for each shard
 */
record Options(
        List<String> urls,
        String index,
        String authorization,
        String authorities,
        Duration timeout,
        JsonNode query,
        List<String> fields,
        List<String> arrays,
        int slices,
        boolean pushesFilters,
        String idColumn,
        String operation,
        int bulkBytes,
        boolean refreshes)
        implements Serializable {

    /** @param given with names in lower case */
    static Options parse(Map<String, String> given) {
        Unread unread = new Unread(new HashMap<>(given));
        Options options = new Options(
                split(unread.take("url", "", "(https?://[^@,]+(, *|$))+", "URLs without a login")),
                unread.take("index", unread.text("path", ""), ".+", "a name or a pattern"),
                unread.text("token", basicLogin(unread.text("user", ""), unread.text("password", ""))),
                readAuthorities(unread.text("ca", "")),
                Duration.ofSeconds(unread.number("timeout_seconds", 300)),
                parseQuery(unread.text("query", "{\"match_all\": {}}")),
                split(unread.text("fields", "*")),
                split(unread.text("arrays", "")),
                unread.number("slices", 0),
                unread.flag("push_filters"),
                unread.text("id", ""),
                unread.take("operation", "index", "index|create", "index or create"),
                unread.number("bulk_bytes", 2 << 20),
                unread.flag("refresh"));
        if (!unread.values.isEmpty()) {
            throw new IllegalArgumentException("unknown options " + unread.values.keySet());
        }
        return options;
    }

    /** The path of an endpoint of the index. */
    String path(String endpoint) {
        return "/" + URLEncoder.encode(index, StandardCharsets.UTF_8) + "/" + endpoint;
    }

    /** Leaves out the login. */
    @Override
    public String toString() {
        return index + " at " + urls;
    }

    private static List<String> split(String list) {
        return list.isBlank() ? List.of() : List.of(list.strip().split(" *, *"));
    }

    private static String basicLogin(String user, String password) {
        byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return user.isEmpty() ? "" : "Basic " + Base64.getEncoder().encodeToString(login);
    }

    private static String readAuthorities(String file) {
        try {
            return file.isEmpty() ? "" : Files.readString(Path.of(file));
        } catch (IOException failure) {
            throw new IllegalArgumentException("the driver cannot read the option [ca] [" + file + "]", failure);
        }
    }

    private static JsonNode parseQuery(String text) {
        try {
            JsonNode query = Client.JSON.readTree(text);
            // Each slice, and each repetition of its task, would have another time.
            if (text.matches("(?s).*\\bnow([-+]\\d+|/)[yMwdhHms]\\b.*")
                    || query.findValues("range").toString().matches(".*:\"now[-+/\"].*")) {
                throw new IllegalArgumentException("the option [query] has [now]; filter by current_timestamp()");
            }
            return query;
        } catch (IOException malformed) {
            throw new IllegalArgumentException("the option [query] must be JSON", malformed);
        }
    }

    /** Removes each option that it returns. */
    private record Unread(Map<String, String> values) {
        String text(String name, String fallback) {
            return Objects.requireNonNullElse(values.remove(name), fallback);
        }

        String take(String name, String fallback, String pattern, String expected) {
            String value = text(name, fallback);
            if (!value.matches(pattern)) {
                throw new IllegalArgumentException("the option [" + name + "] must be " + expected);
            }
            return value;
        }

        int number(String name, int fallback) {
            return Integer.parseInt(take(name, Integer.toString(fallback), "\\d{1,9}", "a number"));
        }

        boolean flag(String name) {
            return Boolean.parseBoolean(take(name, "true", "(?i)true|false", "true or false"));
        }
    }
}
