package io.diagon.ingest.processors;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.SearchException;
import io.diagon.memory.Ledger;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.worker.Supervisor;
import io.diagon.worker.Worker;
import io.diagon.worker.WorkerCall;
import io.diagon.worker.WorkerCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs Apache Tika in a worker of its own, because a small file can make a parser use any amount of memory or time.
 * Files come from strangers, so this holds in a process without other workers too. A call has a frame with the number
 * of characters and one with the file. Its answer is a JSON object. Thread-safe.
 */
public final class AttachmentWorker {
    private static final long HEAP_BYTES = 160 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Supervisor supervisor;
    /** One file at a time has the whole heap, and its failure hits no other file. So it needs no owner. */
    private final ReentrantLock lock = new ReentrantLock(true);

    AttachmentWorker(Path module) {
        supervisor = new Supervisor(
                "attachment",
                WorkerCommand.plain(AttachmentWorker.class, module.toString()),
                HEAP_BYTES,
                HEAP_BYTES,
                new Ledger());
    }

    /** A file that can not be read has the property {@code error}. */
    Map<String, @Nullable Object> extract(byte[] file, int characters) {
        lock.lock();
        try {
            Sandbox.checkDeadline();
            return call(file, characters);
        } finally {
            lock.unlock();
        }
    }

    private Map<String, @Nullable Object> call(byte[] file, int characters) {
        try {
            return supervisor.call(new WorkerCall("", System.nanoTime(), TIMEOUT), socket -> {
                socket.sendLater(ByteString.copyFromUtf8(Integer.toString(characters)));
                socket.send(UnsafeByteOperations.unsafeWrap(file));
                return JsonMaps.readObject(socket.receive((bytes, _) -> Sandbox.expect(3 * bytes)), Sandbox.account());
            });
        } catch (SearchException failed) {
            return Map.of("error", failed.toFailure().getReason());
        }
    }

    /** The argument is the directory of the module. Its jars do not see those of the node. */
    @SuppressWarnings("unchecked")
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Worker worker = Worker.start();
        System.setErr(new PrintStream(OutputStream.nullOutputStream())); // some parsers print
        List<URL> jars = new ArrayList<>();
        for (Path jar : MoreFiles.listFiles(Path.of(arguments[0]))) {
            jars.add(jar.toUri().toURL());
        }
        ClassLoader module = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(module);
        var extractor = (BiFunction<byte[], Integer, Map<String, String>>)
                module.loadClass("io.diagon.attachments.TextExtractor")
                        .getConstructor()
                        .newInstance();
        worker.serve((_, socket) -> {
            int characters = Integer.parseInt(socket.receive(Integer.MAX_VALUE).toStringUtf8());
            socket.send(JsonMaps.write(
                    extractor.apply(socket.receive(Integer.MAX_VALUE).toByteArray(), characters)));
        });
    }
}
