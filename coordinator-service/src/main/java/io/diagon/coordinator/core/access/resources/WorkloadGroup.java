package io.diagon.coordinator.core.access.resources;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.Sender;
import io.diagon.protocol.cluster.Resource;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.ValueType;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A group of users with shares of CPU and memory. It is a stored object, and its name is also its id.
 *
 * @param mode {@code soft}, {@code enforced} or {@code monitor}
 * @param limits parts of a node, by the names of the {@link #RESOURCES}
 */
public record WorkloadGroup(String name, String mode, Map<String, Double> limits, boolean allowsScripts) {
    public static final String KIND = "workload_groups";
    public static final List<String> RESOURCES = List.of("cpu", "memory");

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]{0,49}");
    private static final LoadingCache<Resource, WorkloadGroup> PARSED =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build(stored -> parse(definition(stored)));

    /** The groups of the cluster, in the order of their names. */
    public static List<WorkloadGroup> all(ClusterState state) {
        return state.objects().values(KIND, Resource.class).stream()
                .map(PARSED::get)
                .toList();
    }

    /** Parses a group only once. */
    public static Optional<WorkloadGroup> find(ClusterState state, String name) {
        return Optional.ofNullable(state.objects().value(KIND, name, Resource.class))
                .map(PARSED::get);
    }

    /** The JSON that the API shows. */
    public static Json definition(Resource stored) {
        return Json.parseDefinition(stored.getDefinition());
    }

    /** Fails if a value is missing or invalid. */
    public static WorkloadGroup parse(Json json) {
        String name = json.required("name").asText();
        if (!NAME.matcher(name).matches() || name.equals(Sender.DEFAULT_GROUP)) {
            throw SearchException.invalid("the name of a workload group has 1 to 50 letters, digits or [_.-], "
                    + "begins with a letter or digit, and is not [" + Sender.DEFAULT_GROUP + "]");
        }
        Json shares = json.required("resource_limits");
        shares.allowOnly("resource_limits", RESOURCES.toArray(String[]::new));
        Map<String, Double> limits = Map.copyOf(Maps.transformValues(shares.members(), Json::asDouble));
        if (!limits.values().stream().allMatch(limit -> limit > 0 && limit <= 1)) {
            throw SearchException.invalid("resource value should be greater than 0 and less or equal to 1.0");
        }
        String mode = LowerCase.of(json.required("resiliency_mode").asText());
        return new WorkloadGroup(
                name,
                ValueType.choice("soft", "enforced", "monitor").parse(mode, "resiliency_mode"),
                limits,
                json.flag("allow_scripts", true));
    }

    /** The modes turn off only the shares. A ban of scripts always applies. */
    public Sender sender(String user, ClusterState state) {
        boolean hasShares = !mode.equals("monitor")
                && ClusterSettings.WORKLOAD_MODE.in(state.settings()).equals("enabled");
        Map<String, Double> shares = hasShares ? limits : Map.of();
        return new Sender(
                user,
                name,
                shares.getOrDefault("cpu", Sender.DEFAULT_CPU),
                shares.getOrDefault("memory", 1.0),
                shares.containsKey("memory") && mode.equals("enforced"),
                allowsScripts);
    }
}
