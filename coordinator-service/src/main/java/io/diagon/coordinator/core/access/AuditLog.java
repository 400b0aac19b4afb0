package io.diagon.coordinator.core.access;

import com.google.common.hash.Hashing;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.error.ErrorCode;
import io.diagon.memory.FairShare;
import io.diagon.text.LowerCase;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Writes who did what from where, one JSON object per line, with the field names of OpenSearch's audit log. It has no
 * bodies, parameters or credentials. A thread of its own writes the lines. If it falls behind, events are dropped and
 * counted: requests never wait for the log. Only the {@link ComplianceLog} differs in all this. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    private static final long QUEUE_BYTES = 16 << 20;
    /** An event without its texts. */
    private static final int EVENT_BYTES = 1 << 10;

    private static final int MAX_TEXT = 512;
    /** Finds the names of secret settings, and URLs with a login or with parameters. */
    private static final Pattern SECRET = Pattern.compile("(?i)password|secret|key|token|credential|header|://.*[@?]");

    /** Which permitted requests are logged. Failed logins and refusals always are. */
    public enum Requests {
        /** Those that change indices, the cluster or users. */
        ADMIN,
        /** Also writes of documents. */
        WRITES,
        ALL
    }

    public enum Category {
        FAILED_LOGIN,
        MISSING_PRIVILEGES,
        GRANTED_PRIVILEGES,
        COMPLIANCE_DOC_READ,
        COMPLIANCE_DOC_WRITE,
        COMPLIANCE_EXTERNAL_CONFIG,
        COMPLIANCE_INTERNAL_CONFIG_READ,
        COMPLIANCE_INTERNAL_CONFIG_WRITE
    }

    /** @param uri with or without its parameters */
    public record Request(String address, String method, String uri) {}

    private final Requests requests;
    private final Supplier<SecuritySnapshot> resources;
    private final Supplier<ClusterState> state;
    private final String node;
    private final Consumer<String> lines;
    private final Map<Category, Counter> counters = new EnumMap<>(Category.class);
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("audit-log").daemon().factory());
    /** By address, so a flood drops only its own events. */
    private final FairShare queued = new FairShare(() -> QUEUE_BYTES);

    private final Counter dropped;
    private boolean hasLoggedConfiguration;

    public AuditLog(
            Requests requests,
            Supplier<SecuritySnapshot> resources,
            Supplier<ClusterState> state,
            String node,
            Consumer<String> lines,
            MeterRegistry meters) {
        this.requests = requests;
        this.resources = resources;
        this.state = state;
        this.node = node;
        this.lines = lines;
        for (Category category : Category.values()) {
            counters.put(
                    category,
                    Counter.builder("diagon.audit.events")
                            .description("events for the audit log")
                            .tag("category", LowerCase.of(category.name()))
                            .register(meters));
        }
        dropped = Counter.builder("diagon.audit.dropped")
                .description("events that the audit log could not write in time")
                .register(meters);
    }

    /** Logs the user name that the client sent, which need not exist, with the HTTP status. */
    public void failedLogin(Request request, String claimedName, int status) {
        write(Category.FAILED_LOGIN, request, claimedName, status, Map.of());
    }

    /**
     * @param indices those that the path of the request matched. They are logged in full, because a long path is
     *     shortened
     * @param denials the parts of the request that were refused
     */
    public void answered(
            Request request,
            Identity user,
            Action action,
            List<String> indices,
            Collection<String> denials,
            int status) {
        if (!denials.isEmpty() || isLogged(action, request.method)) {
            write(
                    denials.isEmpty() ? Category.GRANTED_PRIVILEGES : Category.MISSING_PRIVILEGES,
                    request,
                    user.name(),
                    status,
                    Map.of(
                            "audit_request_realm",
                            user.realm(),
                            "audit_request_privilege",
                            action.permission(),
                            "audit_trace_resolved_indices",
                            resources.get().auditFilter().omitsIndices() ? List.of() : indices,
                            "audit_missing_privileges",
                            denials.stream().map(AuditLog::shortened).toList()));
        }
    }

    /** Logs a refusal that is no part of the event of its request. */
    public void refused(Request request, Identity user, Action action, String denial) {
        answered(request, user, action, List.of(), List.of(denial), ErrorCode.FORBIDDEN.status());
    }

    /** Whether a permitted request is logged. */
    public boolean isLogged(Action action, String method) {
        boolean reads = method.equals("GET")
                || method.equals("HEAD")
                || action.permission().startsWith("indices:data/read");
        return switch (requests) {
            case ALL -> true;
            case WRITES -> !reads;
            case ADMIN -> !reads && !action.permission().startsWith("indices:data/write");
        };
    }

    private void write(Category category, Request request, String user, int status, Map<String, Object> details) {
        Objects.requireNonNull(counters.get(category)).increment();
        // Empty elements mean nothing, and must not push the others out of the line.
        String path = request.uri.split("\\?", 2)[0].replaceAll("//+", "/");
        String permission = details.getOrDefault("audit_request_privilege", "").toString();
        // The log has every change of its own filter.
        if (!permission.equals(Action.MANAGE_AUDIT.permission())
                && resources.get().auditFilter().drops(category.name(), user, permission, path)) {
            return;
        }
        Map<String, Object> event = event(category, request, user, details);
        event.put("audit_rest_request_method", shortened(request.method));
        // What was done is never cut off.
        event.put("audit_rest_request_path", category == Category.GRANTED_PRIVILEGES ? path : shortened(path));
        event.put("audit_rest_response_status", status);
        long bytes = EVENT_BYTES
                + event.values().stream().mapToLong(AuditLog::heapBytes).sum();
        String address = request.address;
        if (writer.isShutdown() || !queued.tryAcquireOrAlone(address, bytes)) {
            dropped.increment();
            return;
        }
        writer.execute(() -> {
            try {
                lines.accept(ResourceKind.JSON.writeValueAsString(event));
            } finally {
                queued.release(address, bytes);
            }
        });
    }

    private static long heapBytes(Object value) {
        return value instanceof List<?> list
                ? list.stream().mapToLong(AuditLog::heapBytes).sum()
                : value.toString().length();
    }

    /** Writes an event of the compliance log of a worker. Blocks. */
    public void append(String line) {
        lines.accept(line);
    }

    /** The compliance log of a request. */
    public ComplianceLog compliance(Request request, String user) {
        return new ComplianceLog(
                user, this::watched, state, (category, details) -> writeNow(category, request, user, details));
    }

    private void writeNow(Category category, Request request, String user, Map<String, Object> details) {
        Objects.requireNonNull(counters.get(category)).increment();
        lines.accept(ResourceKind.JSON.writeValueAsString(event(category, request, user, details)));
    }

    /** Records the settings of this node without their secrets, once each time that {@code external_config} is set. */
    public synchronized void logConfiguration(Map<String, String> settings) {
        boolean isWanted = watched().externalConfig();
        if (isWanted && !hasLoggedConfiguration) {
            Map<String, String> shown = new TreeMap<>(settings);
            shown.replaceAll((name, value) -> SECRET.matcher(name + '=' + value).find() ? "******" : value);
            String checksum = Hashing.sha256()
                    .hashString(shown.toString(), StandardCharsets.UTF_8)
                    .toString();
            String body = ResourceKind.JSON.writeValueAsString(
                    Map.of("external_configuration", Map.of("settings", shown, "sha256_checksum", checksum)));
            // The caller applies cluster states, and must not wait for the log.
            Thread.startVirtualThread(() -> writeNow(
                    Category.COMPLIANCE_EXTERNAL_CONFIG,
                    new Request("", "", ""),
                    "",
                    Map.of(ComplianceLog.BODY, body)));
        }
        hasLoggedConfiguration = isWanted;
    }

    private Resource.Compliance watched() {
        SecuritySnapshot known = resources.get();
        return known.compliance().enabled() && known.auditFilter().enabled()
                ? known.compliance()
                : Resource.Compliance.OFF;
    }

    private Map<String, Object> event(Category category, Request request, String user, Map<String, Object> details) {
        Map<String, Object> event = new TreeMap<>(details);
        event.put("@timestamp", Instant.now().toString());
        event.put("audit_category", category);
        event.put("audit_node_name", node);
        event.put("audit_request_effective_user", shortened(user));
        event.put("audit_request_remote_address", request.address);
        return event;
    }

    /** Cuts a text of a client to the length that the log takes. */
    public static String shortened(String text) {
        return text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : text;
    }

    /** Writes the events that are left. */
    @Override
    public void close() {
        writer.close();
    }
}
