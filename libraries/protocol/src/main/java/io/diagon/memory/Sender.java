package io.diagon.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The user of a request, with the workload group and its rules. The coordinator decides them once, and they travel as
 * one string, the {@link #key}. So data nodes and workers need to know neither roles nor groups.
 *
 * @param user the realm, a line break and the name; empty for internal work and without security
 * @param groupId of the workload group; empty: the user is a group of its own
 * @param cpu the weight of the group among those that compete for processors; above 0, at most 1
 * @param memory the part of each pool of memory that is meant for the group; 1 if it has no share
 * @param isEnforced whether the share of memory is a limit also while memory is free
 * @param allowsScripts whether searches may run scripts that read columns
 */
public record Sender(
        String user, String groupId, double cpu, double memory, boolean isEnforced, boolean allowsScripts) {
    /** The weight of a user without a group, and of a group without a share of CPU. */
    public static final double DEFAULT_CPU = 0.1;

    /** Statistics show the users without a group under this name, as in OpenSearch. */
    public static final String DEFAULT_GROUP = "DEFAULT_WORKLOAD_GROUP";
    /** Begins the id of the group of another cluster's users. The name of its token follows. */
    public static final String REMOTE_GROUP = "remote:";

    /** No realm begins with it, and no id of a group has it. */
    private static final String SEPARATOR = "\t";

    private static final int MAX_PARSED = 1000;
    private static final Map<String, Sender> PARSED = new ConcurrentHashMap<>();

    /** The sender for whom this thread works. */
    public static Sender current() {
        return of(CurrentUser.name());
    }

    /** A member of a group without shares. */
    public static Sender inGroup(String user, String groupId) {
        return new Sender(user, groupId, DEFAULT_CPU, 1, false, true);
    }

    /** Reads a {@link #key} or an {@link #owner}. The key of a user without a group is the user. */
    public static Sender of(String key) {
        if (!key.startsWith(SEPARATOR)) {
            return inGroup(key, "");
        }
        if (PARSED.size() > MAX_PARSED) {
            PARSED.clear();
        }
        return PARSED.computeIfAbsent(key, Sender::parse);
    }

    private static Sender parse(String key) {
        String[] parts = key.split(SEPARATOR, 6);
        if (parts[2].isEmpty()) {
            return inGroup(parts[5], parts[1]);
        }
        return new Sender(
                parts[5],
                parts[1],
                Double.parseDouble(parts[2]),
                Double.parseDouble(parts[3]),
                parts[4].contains("e"),
                parts[4].contains("s"));
    }

    /** The value of {@link CurrentUser#name}. It changes with the rules, so count by {@link #group} or the user. */
    public String key() {
        if (groupId.isEmpty()) {
            return user;
        }
        String flags = (isEnforced ? "e" : "") + (allowsScripts ? "s" : "");
        return String.join(SEPARATOR, "", groupId, Double.toString(cpu), Double.toString(memory), flags, user);
    }

    /** The key without the rules of the group. The {@link Ledger} counts by it, and the cluster state stores it. */
    public String owner() {

        return groupId.isEmpty() ? user : SEPARATOR + groupId + SEPARATOR.repeat(4) + user;
    }

    /** Identifies the holder of the shares: the workload group, or else the user. Empty without both. */
    public String group() {
        return groupId.isEmpty() ? user : groupId;
    }
}
