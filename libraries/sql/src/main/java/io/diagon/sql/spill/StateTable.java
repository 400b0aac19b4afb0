package io.diagon.sql.spill;

import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A hash table with a state for each key. When it is full, the rows of new keys go to partitions, and each partition
 * gets a later pass. So no state is ever written, and each state sees all rows of its key in their order.
 *
 * <p>A method that returns false needs no more rows.
 */
public abstract class StateTable<S> implements AutoCloseable {
    private static final int BYTES_OF_AN_ENTRY = 100;

    /** Pays for the states of the current pass. */
    protected final Reservation memory;

    private final Workspace workspace;
    private Map<List<Object>, S> states = new LinkedHashMap<>();
    private Partitions deferred;
    private boolean hasSpilled;

    protected StateTable(Workspace workspace) {
        this.workspace = workspace;
        this.memory = new Reservation(workspace);
        this.deferred = new Partitions(workspace, 0);
    }

    protected abstract S newState();

    protected abstract boolean update(S state, Object[] key, Object[] row);

    /** Gets states that have seen all their rows, in the order of their first rows. */
    protected boolean endPass(Map<List<Object>, S> complete) {
        return true;
    }

    /** Until then, {@link #update} gets all rows in the order of the input. */
    protected final boolean hasSpilled() {
        return hasSpilled;
    }

    /** Updates the state of the key, now or in {@link #finish}. It copies a key that it keeps. */
    public final boolean add(Object[] key, Object[] row) {
        S state = states.get(Arrays.asList(key));
        if (state == null) {
            if (memory.isFull()) {
                hasSpilled = true;
                return deferred.add(Arrays.asList(key), new Object[] {key, row});
            }
            memory.add(BYTES_OF_AN_ENTRY + Values.bytes(key), "groups");
            state = newState();
            states.put(Arrays.asList(key.clone()), state);
        }
        return update(state, key, row);
    }

    /** Ends the first pass, and runs the others. */
    public final boolean finish() {
        return finish(0);
    }

    private boolean finish(int level) {
        try (Partitions later = deferred) {
            List<RowBuffer> parts = later.isEmpty() ? List.of() : later.seal();
            boolean goesOn = endPass(states);
            states = new LinkedHashMap<>();
            memory.clear();
            for (int i = 0; goesOn && i < parts.size(); i++) {
                deferred = new Partitions(workspace, level + 1);
                goesOn =
                        parts.get(i).drain(entry -> add((Object[]) entry[0], (Object[]) entry[1])) && finish(level + 1);
            }
            return goesOn;
        }
    }

    @Override
    public void close() {
        deferred.close();
        memory.close();
    }
}
