package io.diagon.cluster.simulation;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A stream from a primary to a copy. Messages arrive in order. The first failure ends the stream in both directions. */
final class SimulatedStream {
    private final VirtualTime time;
    private final SimulatedNetwork network;
    private final SimulatedNetwork.End from;
    private final SimulatedNetwork.End to;
    private final Consumer<SearchException> failed;
    private long lastThere;
    private long lastBack;
    private boolean ended;
    private int underWay;
    private long lastProgress;

    /** @param failed called at most once, and never after {@link #close} */
    SimulatedStream(
            VirtualTime time,
            SimulatedNetwork network,
            SimulatedNetwork.End from,
            SimulatedNetwork.End to,
            Consumer<SearchException> failed) {
        this.time = time;
        this.network = network;
        this.from = from;
        this.to = to;
        this.failed = failed;
    }

    int underWay() {
        return underWay;
    }

    boolean ended() {
        return ended;
    }

    /** Closes the stream. Messages that are on their way may still arrive. */
    void close() {
        ended = true;
    }

    /** @param sync runs some time after the work, and before the answer */
    <A> void send(Supplier<A> work, Runnable sync, Consumer<A> answered) {
        if (underWay++ == 0) {
            lastProgress = time.now();
        }
        if (network.loses(from.name(), to.name())) {
            lose();
            return;
        }
        lastThere = Math.max(lastThere, time.now() + network.delay());
        time.after(lastThere - time.now(), to.place(), () -> {
            try {
                A answer = work.get();
                time.after(1 + time.draw(5), to.place(), () -> answer(sync, () -> answered.accept(answer)));
            } catch (SearchException refused) {
                answer(() -> end(refused));
            }
        });
    }

    private void answer(Runnable sync, Runnable delivery) {
        try {
            sync.run();
        } catch (SearchException refused) {
            answer(() -> end(refused));
            return;
        }
        answer(delivery);
    }

    private void answer(Runnable delivery) {
        if (network.loses(to.name(), from.name())) {
            lose();
            return;
        }
        lastBack = Math.max(lastBack, time.now() + network.delay());
        time.after(lastBack - time.now(), from.place(), () -> {
            if (!ended) {
                underWay--;
                lastProgress = time.now();
                delivery.run();
            }
        });
    }

    /** Breaks the connection. The sender either notices it soon, or runs into its timeout. */
    private void lose() {
        if (time.chance(700)) {
            time.after(
                    network.delay(),
                    from.place(),
                    () -> end(new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke")));
        } else {
            lastThere = Long.MAX_VALUE / 4;
            lastBack = lastThere;
        }
    }

    /** Called regularly. Ends the stream if the copy is gone or does not answer in time. */
    void check() {
        if (to.place().gone()) {
            end(new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke"));
        } else if (underWay > 0 && time.now() - lastProgress > 10_000) {
            end(new SearchException(ErrorCode.RECEIVE_TIMEOUT, "copy did not answer in time"));
        }
    }

    void end(SearchException cause) {
        if (!ended) {
            ended = true;
            failed.accept(cause);
        }
    }
}
