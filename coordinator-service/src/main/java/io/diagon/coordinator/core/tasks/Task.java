package io.diagon.coordinator.core.tasks;

import com.google.common.base.Ascii;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.memory.RequestMemory;
import io.diagon.worker.WorkerTask;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** An operation that runs on this coordinator. Thread-safe. */
public final class Task {
    /** The action of recoveries. */
    public static final String RECOVERY = "internal:index/shard/recovery/start_recovery";

    /** A longer description is cut. */
    public static final int MAX_DESCRIPTION = 64 << 10;

    private final String node;
    private final long number;
    private final String action;
    private final Supplier<String> description;
    private final Status status;
    private final @Nullable String opaqueId;
    private final @Nullable Task parent;
    private final long startMillis;
    private final Cancellation cancellation = new Cancellation();
    private volatile int threads = 1;
    private volatile boolean isCancellable = true;
    private volatile @Nullable WorkerTask request;
    private final CompletableFuture<Boolean> cancelledByUser = new CompletableFuture<>();
    private final Set<RequestMemory> memory = ConcurrentHashMap.newKeySet();

    /** Writes how far the operation is, as the members of an object. */
    @FunctionalInterface
    public interface Status {
        void write(JsonGenerator json);
    }

    /**
     * The status of an operation whose rate users may change.
     *
     * @param setRate takes documents per second; infinite: not limited
     */
    public record Throttled(Status progress, DoubleConsumer setRate) implements Status {
        @Override
        public void write(JsonGenerator json) {
            progress.write(json);
        }
    }

    /**
     * @param action its name in OpenSearch, such as {@code indices:data/write/reindex}
     * @param opaqueId the header {@code X-Opaque-Id} of the request; null: none
     * @param parent the task that this one works for, and is cancelled with; null: none
     */
    Task(
            String node,
            long number,
            String action,
            Supplier<String> description,
            Status status,
            @Nullable String opaqueId,
            @Nullable Task parent,
            long startMillis) {
        this.node = node;
        this.number = number;
        this.action = action;
        this.description = description;
        this.status = status;
        this.opaqueId = opaqueId;
        this.parent = parent;
        this.startMillis = startMillis;
        if (parent != null) {
            parent.cancellation.add(cancellation);
        }
    }

    /** The recovery of a shard copy on a data node. Users can not cancel it. */
    public static Task recovery(String node, long number, String description, long startMillis) {
        return new Task(node, number, RECOVERY, () -> description, json -> {}, null, null, startMillis)
                .notCancellable();
    }

    Task notCancellable() {
        isCancellable = false;
        return this;
    }

    /** The task stands for a whole request in a worker, and shows its CPU time and allocated bytes. */
    void setRequest(WorkerTask whole) {
        request = whole;
    }

    void onCancelByUser(Runnable action) {
        var _ = cancelledByUser.thenRunAsync(action, Thread::startVirtualThread);
    }

    /** Unlike {@link #cancellation}, this also ends work in a worker that checks nothing. */
    public void cancelByUser() {
        cancellation.cancel();
        cancelledByUser.complete(true);
    }

    /** Whether {@link #cancelByUser} was called. */
    public boolean isCancelledByUser() {
        return cancelledByUser.isDone();
    }

    /** Unique among the processes of the node. */
    public long number() {
        return number;
    }

    /** The id that users see: the node id and a number, separated by a colon. */
    public String id() {
        return node + ':' + number;
    }

    /** The id of the parent; empty: none. */
    public String parentId() {
        return parent == null ? "" : parent.id();
    }

    /** The name of the operation in OpenSearch, such as {@code indices:data/write/reindex}. */
    public String action() {
        return action;
    }

    private long elapsedMillis() {
        return System.currentTimeMillis() - startMillis;
    }

    private long heapBytes() {
        return memory.stream().mapToLong(RequestMemory::bytes).sum();
    }

    /** Changes the rate. Returns false if the operation is not {@link Throttled}. */
    public boolean rethrottle(double perSecond) {
        if (status instanceof Throttled throttled) {
            throttled.setRate().accept(perSecond);
            return true;
        }
        return false;
    }

    /** Counts the work of a search that has run for this operation, and for its parent. */
    public void addCost(RequestCost search) {
        cancellation.cost().addPart(search);
        if (parent != null) {
            parent.addCost(search);
        }
    }

    /** Tells how many threads work for the operation. */
    public void setThreads(int count) {
        threads = count;
    }

    /** Counts memory for the operation until it is closed. */
    public RequestMemory track(RequestMemory used) {
        memory.removeIf(RequestMemory::isClosed);
        memory.add(used);
        return used;
    }

    /** Also cancels what was added to it. */
    public Cancellation cancellation() {
        return cancellation;
    }

    /** The operation checks this between its steps, and ends early. */
    public boolean isCancelled() {
        return cancellation.isCancelled();
    }

    /**
     * Each query of a shard is one execution, and the work of this coordinator is another one. Outside a worker
     * it has only memory, because Java does not measure the CPU time of virtual threads.
     */
    private void writeResources(JsonGenerator json) {
        LongSummaryStatistics nanos = new LongSummaryStatistics();
        LongSummaryStatistics bytes = new LongSummaryStatistics();
        cancellation.cost().addShardsTo(nanos, bytes);
        WorkerTask measured = request;
        if (measured == null) {
            bytes.accept(heapBytes());
        } else {
            nanos.accept(measured.cpuNanos());
            bytes.accept(measured.allocatedBytes());
        }
        BiConsumer<String, ToLongFunction<LongSummaryStatistics>> write = (name, value) -> {
            json.writeObjectPropertyStart(name);
            json.writeNumberProperty("cpu_time_in_nanos", nanos.getCount() == 0 ? 0 : value.applyAsLong(nanos));
            json.writeNumberProperty("memory_in_bytes", value.applyAsLong(bytes));
            json.writeEndObject();
        };
        write.accept("average", values -> Math.round(values.getAverage()));
        write.accept("total", LongSummaryStatistics::getSum);
        write.accept("min", LongSummaryStatistics::getMin);
        write.accept("max", LongSummaryStatistics::getMax);
        json.writeObjectPropertyStart("thread_info");
        json.writeNumberProperty("thread_executions", bytes.getCount());
        json.writeNumberProperty("active_threads", threads);
        json.writeEndObject();
    }

    /** @param detailed whether to include the description */
    public void write(boolean detailed, JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("node", node);
        json.writeNumberProperty("id", number);
        json.writeStringProperty("type", "transport");
        json.writeStringProperty("action", action);
        JsonMembers.writeObject(json, "status", () -> status.write(json));
        if (detailed) {
            json.writeStringProperty("description", Ascii.truncate(description.get(), MAX_DESCRIPTION, "..."));
            JsonMembers.writeObject(json, "resource_stats", () -> writeResources(json));
        }
        json.writeNumberProperty("start_time_in_millis", startMillis);
        json.writeNumberProperty("running_time_in_nanos", TimeUnit.MILLISECONDS.toNanos(elapsedMillis()));
        json.writeBooleanProperty("cancellable", isCancellable);
        json.writeBooleanProperty("cancelled", isCancelled());
        if (parent != null) {
            json.writeStringProperty("parent_task_id", parent.id());
        }
        json.writeObjectPropertyStart("headers");
        if (opaqueId != null) {
            json.writeStringProperty("X-Opaque-Id", Objects.requireNonNull(opaqueId));
        }
        json.writeEndObject();
        json.writeEndObject();
    }
}
