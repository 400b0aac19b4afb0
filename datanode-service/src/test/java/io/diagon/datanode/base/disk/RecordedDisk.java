package io.diagon.datanode.base.disk;

import io.diagon.datanode.storage.translog.LogFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records all changes of the files below {@link #root}, in one order, and builds from the record what a loss of power
 * may leave. Only a sync makes changes durable. Of later writes to a file, any pages may survive. Of later changes to
 * the names in a directory, the first few may survive. After a failed sync the pages count as clean, as on Linux: a
 * later sync does not write them. Thread-safe.
 */
public final class RecordedDisk implements LogFile.Opener {
    private static final int PAGE_BYTES = 512;
    private static final int ROOT = 0;

    /** A file or a directory keeps its number when it is renamed. */
    private sealed interface Event {
        int file();
    }

    private record Write(int file, int position, byte[] bytes) implements Event {}

    private record Truncate(int file, int length) implements Event {}

    /** @param before the old name, if the file was renamed in the same directory; null: it was not */
    private record Link(
            int file, String name, int target, @Nullable String before) implements Event {}

    private record Unlink(int file, String name) implements Event {}

    /** @param covered number of the first event that this sync does not cover */
    private record Sync(int file, int covered, boolean failed) implements Event {}

    private record Pending(int number, Event event) {}

    /** The durable content of a file or a directory, and the later events. */
    private static final class Stored {
        private byte[] content = {};
        private final Map<String, Integer> names = new TreeMap<>();
        private final List<Pending> pending = new ArrayList<>();
    }

    private final Path real;
    private final Path root;
    private final List<Event> events = new ArrayList<>();
    private final Map<Integer, Map<String, Integer>> directories = new HashMap<>(Map.of(ROOT, new HashMap<>()));
    private int files = 1;
    private volatile long longestSyncNanos;
    private final AtomicInteger untilFailure = new AtomicInteger(-1);

    /** @param directory empty */
    public RecordedDisk(Path directory) {
        this.real = directory;
        this.root = new RecordedFileSystem(this).wrap(directory);
    }

    /** The directory. Users have to access files by this path. */
    public Path root() {
        return root;
    }

    /** Lets syncs take up to this long from now on, so that others overtake them. */
    public void longestSyncNanos(long nanos) {
        longestSyncNanos = nanos;
    }

    /** Fails one sync, after this number of others; -1: none. */
    public void failSync(int after) {
        untilFailure.set(after);
    }

    /** The number of events: a moment at which the power may fail. */
    public synchronized int events() {
        return events.size();
    }

    private Map<String, Integer> names(Path directory) {
        int file = ROOT;
        if (!directory.equals(real)) {
            for (Path name : real.relativize(directory)) {
                file = directories.get(file).get(name.toString());
            }
        }
        return directories.get(file);
    }

    synchronized int number(Path file) {
        return file.equals(real)
                ? ROOT
                : names(file.getParent()).get(file.getFileName().toString());
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    synchronized void created(Path file, boolean directory) {
        int number = files++;
        if (directory) {
            directories.put(number, new HashMap<>());
        }
        names(file.getParent()).put(name(file), number);
        events.add(new Link(number(file.getParent()), name(file), number, null));
    }

    synchronized void linked(Path link, Path existing) {
        int number = number(existing);
        names(link.getParent()).put(name(link), number);
        events.add(new Link(number(link.getParent()), name(link), number, null));
    }

    synchronized void removed(Path file) {
        names(file.getParent()).remove(name(file));
        events.add(new Unlink(number(file.getParent()), name(file)));
    }

    synchronized void moved(Path from, Path to) {
        int number = number(from);
        boolean sameDirectory = from.getParent().equals(to.getParent());
        names(from.getParent()).remove(name(from));
        names(to.getParent()).put(name(to), number);
        events.add(new Link(number(to.getParent()), name(to), number, sameDirectory ? name(from) : null));
        if (!sameDirectory) {
            events.add(new Unlink(number(from.getParent()), name(from)));
        }
    }

    synchronized void written(int file, long position, byte[] bytes) {
        events.add(new Write(file, Math.toIntExact(position), bytes));
    }

    synchronized void truncated(int file, long length) {
        events.add(new Truncate(file, Math.toIntExact(length)));
    }

    void sync(int file) throws IOException {
        int covered = events();
        long longest = longestSyncNanos;
        if (longest > 0) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest));
        }
        boolean fails = untilFailure.getAndDecrement() == 0;
        synchronized (this) {
            events.add(new Sync(file, covered, fails));
        }
        if (fails) {
            throw new IOException("Input/output error");
        }
    }

    @Override
    public LogFile open(Path path) throws IOException {
        Path file = RecordedFileSystem.unwrap(path);
        LogFile opened;
        synchronized (this) {
            boolean existed = Files.exists(file);
            opened = LogFile.open(file);
            if (!existed) {
                created(file, false);
            }
        }
        return new RecordedLogFile(this, number(file), opened);
    }

    /** Writes to an empty disk what this one may have if the power fails after this number of events. */
    public void cut(int count, Random random, RecordedDisk target) throws IOException {
        Map<Integer, Stored> stored = new HashMap<>(Map.of(ROOT, new Stored()));
        for (int number = 0; number < count; number++) {
            Event event = events.get(number);
            Stored file = stored.computeIfAbsent(event.file(), unknown -> new Stored());
            if (event instanceof Sync sync) {
                settle(file, sync);
            } else {
                file.pending.add(new Pending(number, event));
            }
        }
        stored.values().forEach(file -> survive(file, random));
        restore(ROOT, stored, target.real);
        target.found();
    }

    private static void settle(Stored file, Sync sync) {
        while (!file.pending.isEmpty() && file.pending.getFirst().number() < sync.covered()) {
            Event event = file.pending.removeFirst().event();
            if (!sync.failed()) {
                apply(event, file, null);
            }
        }
    }

    /** Keeps all, none or some of the changes that were not synced. */
    private static void survive(Stored file, Random random) {
        int choice = random.nextInt(3);
        int left = choice == 0 ? 0 : choice == 1 ? file.pending.size() : random.nextInt(file.pending.size() + 1);
        for (Pending pending : file.pending.subList(0, left)) {
            apply(pending.event(), file, choice == 1 ? null : random);
        }
    }

    /** @param tearing null: the event is applied completely */
    private static void apply(Event event, Stored file, @Nullable Random tearing) {
        switch (event) {
            case Write write -> {
                int end = write.position() + write.bytes().length;
                byte[] content = Arrays.copyOf(file.content, Math.max(end, file.content.length));
                for (int at = write.position(); at < end; ) {
                    int next = Math.min(end, (at / PAGE_BYTES + 1) * PAGE_BYTES);
                    if (tearing == null || tearing.nextInt(4) > 0) {
                        System.arraycopy(write.bytes(), at - write.position(), content, at, next - at);
                    }
                    at = next;
                }
                file.content = content;
            }
            case Truncate truncate -> file.content = Arrays.copyOf(file.content, truncate.length());
            case Link link -> {
                if (link.before() != null) {
                    file.names.remove(link.before());
                }
                file.names.put(link.name(), link.target());
            }
            case Unlink unlink -> file.names.remove(unlink.name());
            case Sync sync -> throw new AssertionError(sync);
        }
    }

    /** Records the present content of the directory as durable. */
    private synchronized void found() throws IOException {
        try (Stream<Path> tree = Files.walk(real)) {
            for (Path path : tree.skip(1).toList()) {
                boolean directory = Files.isDirectory(path);
                created(path, directory);
                if (!directory) {
                    written(number(path), 0, Files.readAllBytes(path));
                    events.add(new Sync(number(path), events.size(), false));
                }
            }
        }
        for (int directory : directories.keySet()) {
            events.add(new Sync(directory, events.size(), false));
        }
    }

    private void restore(int directory, Map<Integer, Stored> stored, Path target) throws IOException {
        for (Map.Entry<String, Integer> entry :
                stored.getOrDefault(directory, new Stored()).names.entrySet()) {
            Path path = target.resolve(entry.getKey());
            if (directories.containsKey(entry.getValue())) {
                restore(entry.getValue(), stored, Files.createDirectory(path));
            } else {
                Files.write(path, stored.getOrDefault(entry.getValue(), new Stored()).content);
            }
        }
    }
}
