package io.diagon.cluster.simulation;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the views of a primary to one copy during one session: the counterpart of {@code ViewSender}. */
final class SimulatedViewSender {
    final SimulatedStream stream;
    private final SimulatedPrimary primary;
    private final SimulatedCopy replica;
    private final Consumer<View> onInstalled;

    /** The view that waits for the global checkpoint, or is on its way. */
    private @Nullable View next;

    private long requiredGeneration;

    @Nullable
    View installed;

    SimulatedViewSender(
            SimulatedPrimary primary, SimulatedCopy replica, SimulatedStream stream, Consumer<View> onInstalled) {
        this.primary = primary;
        this.replica = replica;
        this.stream = stream;
        this.onInstalled = onInstalled;
    }

    void work() {
        if (next == null && (installed == null || installed.generation() < primary.copy.view.generation())) {
            next = primary.copy.view;
        }
        View view = next;
        if (view == null || stream.ended() || stream.underWay() > 0 || isWaiting()) {
            return;
        }
        stream.send(
                () -> {
                    replica.install(primary.tracker.term(), view);
                    return view;
                },
                () -> {},
                _ -> {
                    next = null;
                    installed = view;
                    onInstalled.accept(view);
                });
    }

    boolean isWaiting() {
        return next != null
                && next.checkpoint() > primary.copy.globalCheckpoint
                && replica.process.cluster.broken != Rule.SEND_ONLY_ACKNOWLEDGED_VIEWS;
    }

    boolean hasRequiredView() {
        if (requiredGeneration == 0) {
            requiredGeneration = primary.copy.view.generation();
        }
        return (installed != null && installed.generation() >= requiredGeneration)
                || replica.process.cluster.broken == Rule.START_ONLY_WITH_THE_REQUIRED_VIEW;
    }
}
