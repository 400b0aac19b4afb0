package io.diagon.sql.ppl;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.run.Execution;
import io.diagon.sql.value.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the variable words of log messages, after Yu et al., "Brain: Log Parsing with Bidirectional Parallel Tree"
 * (2023). The constant words of a message are about equally frequent at their positions. Messages with the same such
 * frequency form a family, and a position with many words in it is a variable.
 */
final class Brain {
    private static final int BYTES_OF_A_WORD = 300;
    /** Variables that need no statistics. */
    private static final List<Map.Entry<Pattern, String>> MASKS = List.of(
            Map.entry(Pattern.compile("\\b\\d{1,3}(\\.\\d{1,3}){3}(:\\d{1,5})?\\b"), "<*IP*>"),
            Map.entry(
                    Pattern.compile(
                            "\\b\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d++)?(Z|[-+]\\d\\d:?\\d\\d)?"),
                    "<*DATETIME*>"),
            Map.entry(Pattern.compile("\\b\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}\\b"), "<*UUID*>"),
            Map.entry(Pattern.compile("\\b(0x\\p{XDigit}++|[a-zA-Z]++\\d++)\\b"), "<*>"),
            // Three digits are often a status.
            Map.entry(
                    Pattern.compile("(?<!\\p{Alnum})(?!\\d{3}(?![\\d.]))[-+]?\\d++(\\.\\d++)?(?!\\p{Alnum})"), "<*>"));

    private record Message(String group, List<String> words) {}

    private record Word(String group, int position, String text) {}

    private record Family(String group, int length, long frequency, long constants) {}

    private record Slot(Family family, int position) {}

    private final int minVariants;
    private final double minShare;
    private final Set<Message> messages = new HashSet<>();
    private final Map<Word, Long> counts = new HashMap<>();
    private final Map<Slot, Set<String>> variants = new HashMap<>();

    /**
     * @param minVariants a rare word is a variable if its position has this many words
     * @param minShare the constants are at least this frequent, relative to the most frequent word of their message
     */
    Brain(int minVariants, double minShare) {
        this.minVariants = minVariants;
        this.minShare = minShare;
    }

    private static Message parse(String group, String text) {
        String masked = text.strip();
        for (Map.Entry<Pattern, String> mask : MASKS) {
            masked = mask.getKey().matcher(masked).replaceAll(mask.getValue());
        }
        return new Message(group, List.of(masked.split("\\s+", -1)));
    }

    void add(String group, String text, MemoryAccount memory) {
        Message message = parse(group, text);
        if (messages.add(message)) {
            memory.add(
                    Values.bytes(group) + Values.bytes(text) + (long) BYTES_OF_A_WORD * message.words.size(),
                    "patterns");
        }
        for (int i = 0; i < message.words.size(); i++) {
            counts.merge(new Word(group, i, message.words.get(i)), 1L, Long::sum);
        }
    }

    /** Called after the last message. */
    void finish(Execution execution) {
        for (Message message : messages) {
            execution.step();
            Family family = family(message);
            for (int i = 0; i < family.length; i++) {
                variants.computeIfAbsent(new Slot(family, i), _ -> new HashSet<>())
                        .add(message.words.get(i));
            }
        }
    }

    private long count(Message message, int position) {
        return counts.getOrDefault(new Word(message.group, position, message.words.get(position)), 0L);
    }

    private Family family(Message message) {
        TreeMap<Long, Long> words = new TreeMap<>();
        for (int i = 0; i < message.words.size(); i++) {
            words.merge(count(message, i), 1L, Long::sum);
        }
        Map.Entry<Long, Long> usual = words.descendingMap().entrySet().stream()
                .filter(each -> each.getKey() > minShare * words.lastKey())
                .max(Map.Entry.comparingByValue())
                .orElse(words.lastEntry());
        return new Family(message.group, message.words.size(), usual.getKey(), usual.getValue());
    }

    String pattern(String group, String text) {
        Message message = parse(group, text);
        Family family = family(message);
        return IntStream.range(0, family.length)
                .mapToObj(i -> {
                    long count = count(message, i);
                    int words =
                            variants.getOrDefault(new Slot(family, i), Set.of()).size();
                    return count != family.frequency && words >= (count > family.frequency ? 2 : minVariants)
                            ? "<*>"
                            : message.words.get(i);
                })
                .collect(Collectors.joining(" "));
    }
}
