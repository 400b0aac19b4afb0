package io.diagon.command;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Removes documents and secrets from the files of a bug report. Messages have their fixed text first and their values
 * last, so a message is cut at its first value. That loses some causes of errors, but needs no list of the messages
 * that quote a document.
 *
 * @param names of indices and nodes; these values stay, with the number of a shard
 */
record Redaction(Set<String> names) {
    private static final String REMOVED = "<removed>";
    private static final Pattern SECRET_KEY = Pattern.compile(
            "(?i).*(password|secret|credential|[._-]key$|token$|synonyms$|words$|rules$|word_list$).*|_meta|meta|"
                    + "input_arguments|headers|labels|username|script|null_value|value");
    private static final Set<String> MESSAGE_KEYS = Set.of("reason", "details", "lost", "explanation");
    private static final Pattern LOGIN_IN_URL = Pattern.compile("(?<=://)[^/@\\s]*@");
    private static final Pattern WORDS_AND_VALUE =
            Pattern.compile("\\G[A-Za-z ,._-]*+(?:\\[([^\\[\\]]*)](?:\\[\\d{1,4}])?)?");
    private static final Pattern MEASURE =
            Pattern.compile("\\b(took_millis|in term|port|level) ?\\[(\\d+|warn|info|debug|trace)]$");
    private static final Pattern WRONG_VERSION =
            Pattern.compile("has the feature level \\[\\d+]|does not read the format \\[\\d+]");
    private static final Pattern LOG_LINE = Pattern.compile("(\\d{4}-\\S+ +[A-Z]+ \\d+ --- .*? : )(.*)");
    /** The class of an exception, a frame of Java, and the signal and frames in the report of a crashed JVM. */
    private static final Pattern CODE = Pattern.compile(
            "(Caused by: )?([a-z]\\w*\\.){2,}[\\w$]+(Exception|Error)\\b|\\t+at [\\w$./<>@]+\\([\\w .:]*\\)|#  "
                    + "SIG[A-Z]+|[CV]  \\[\\S+\\.so.*|j  \\S+\\+\\d+");

    JsonNode json(JsonNode value) {
        return json("", value);
    }

    private JsonNode json(String key, JsonNode value) {
        if (value instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                boolean isSecret =
                        SECRET_KEY.matcher(name).matches() && !key.equals("properties") && !names.contains(name);
                object.set(name, isSecret ? object.stringNode(REMOVED) : json(name, object.get(name)));
            }
        } else if (value instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, json(key, array.get(i)));
            }
        } else if (value.isString()) {
            return StringNode.valueOf(
                    MESSAGE_KEYS.contains(key)
                            ? message(value.asString())
                            : LOGIN_IN_URL.matcher(value.asString()).replaceAll(""));
        }
        return value;
    }

    /** Returns the harmless part of a line of a log, as text or as ECS. A line of an unknown form has none. */
    Stream<String> logLine(String line) {
        if (line.startsWith("{")) {
            return structured(line);
        }
        Matcher entry = LOG_LINE.matcher(line);
        return entry.matches() ? Stream.of(entry.group(1) + message(entry.group(2))) : code(line);
    }

    private Stream<String> structured(String line) {
        try {
            JsonNode entry = JsonMapper.shared().readTree(line);
            if (!entry.has("ecs")) {
                return Stream.empty();
            }
            String head = Stream.of("/@timestamp", "/log/level", "/log/logger")
                    .map(member -> entry.at(member).asString(""))
                    .collect(Collectors.joining(" "));
            return Stream.concat(
                    Stream.of(head + " : " + message(entry.path("message").asString(""))),
                    entry.at("/error/stack_trace").asString("").lines().flatMap(Redaction::code));
        } catch (JacksonException malformed) {
            return Stream.empty();
        }
    }

    private static Stream<String> code(String line) {
        Matcher code = CODE.matcher(line);
        return code.lookingAt() ? Stream.of(code.group()) : Stream.empty();
    }

    private String message(String text) {
        return WRONG_VERSION
                .matcher(text)
                .results()
                .map(fact -> " " + fact.group())
                .collect(Collectors.joining("", beforeFirstValue(text), ""));
    }

    private String beforeFirstValue(String text) {
        Matcher part = WORDS_AND_VALUE.matcher(text);
        while (part.find()) {
            if (part.group(1) == null) {
                return part.end() == text.length() ? text : text.substring(0, part.end()) + REMOVED;
            }
            if (!names.contains(part.group(1)) && !MEASURE.matcher(part.group()).find()) {
                return text.substring(0, part.start(1) - 1) + REMOVED;
            }
        }
        return text;
    }
}
