package io.diagon.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy that simulates network faults: delays, dropped traffic and resets. */
public final class TcpProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    /** Maximum of delayed chunks per direction of a connection. The proxy reads no more until one is delivered. */
    private static final int CHUNKS = 256;

    private final ServerSocket listener;
    private final CompletableFuture<Integer> target = new CompletableFuture<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Link toServer = new Link();
    private final Link toClient = new Link();
    private volatile boolean refusing;

    public TcpProxy() {
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofVirtual().name("proxy").start(this::accept);
    }

    /** The port that clients connect to. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Sets the port of the server. Earlier connections wait for it. */
    public void forwardTo(int port) {
        target.complete(port);
    }

    /** Delays all traffic to the server. */
    public void delayRequests(Duration delay) {
        toServer.set(delay, false);
    }

    /** Delays all traffic from the server. */
    public void delayResponses(Duration delay) {
        toClient.set(delay, false);
    }

    /** Holds all traffic in both directions until {@link #heal}, without closing connections. */
    public void blackhole() {
        toServer.set(Duration.ZERO, true);
        toClient.set(Duration.ZERO, true);
    }

    /** Holds the responses until {@link #heal}. Requests arrive. */
    public void holdResponses() {
        toClient.set(Duration.ZERO, true);
    }

    /** Resets all existing and new connections until {@link #heal}. */
    public void reset() {
        refusing = true;
        sockets.forEach(TcpProxy::closeWithReset);
    }

    /** Ends all faults. */
    public void heal() {
        refusing = false;
        toServer.set(Duration.ZERO, false);
        toClient.set(Duration.ZERO, false);
    }

    @Override
    public void close() {
        refusing = true;
        heal();
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sockets.forEach(TcpProxy::closeWithReset);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                if (refusing) {
                    closeWithReset(client);
                } else {
                    Thread.ofVirtual().start(() -> connect(client));
                }
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket client) {
        sockets.add(client);
        try {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), target.join());
            sockets.add(server);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            if (refusing) {
                closeWithReset(client);
                closeWithReset(server);
            }
            toServer.carry(client, server);
            toClient.carry(server, client);
        } catch (IOException unreachable) {
            closeWithReset(client);
        }
    }

    /** Closes a socket with a TCP reset. */
    private static void closeWithReset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // The connection is already closed.
        }
    }

    /** @param sent {@link System#nanoTime} of the arrival */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(byte[] bytes, long sent) {}

    /** The state of one direction of all connections. */
    private final class Link {
        private long delayNanos;
        private boolean held;

        synchronized void set(Duration delay, boolean hold) {
            delayNanos = delay.toNanos();
            held = hold;
            notifyAll();
        }

        void carry(Socket from, Socket to) {
            BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS);
            Thread.ofVirtual().start(() -> run(from, to, () -> read(from, chunks)));
            Thread.ofVirtual().start(() -> run(from, to, () -> write(to, chunks)));
        }

        private interface Pump {
            void run() throws IOException, InterruptedException;
        }

        private void run(Socket from, Socket to, Pump pump) {
            try {
                pump.run();
            } catch (IOException | InterruptedException broken) {
                closeWithReset(from);
                closeWithReset(to);
            }
            if (from.isClosed() || to.isClosed()) {
                sockets.remove(from);
                sockets.remove(to);
            }
        }

        private void read(Socket from, BlockingQueue<Chunk> chunks) throws IOException, InterruptedException {
            byte[] buffer = new byte[CHUNK_BYTES];
            int length;
            do {
                length = from.getInputStream().read(buffer);
                chunks.put(new Chunk(Arrays.copyOf(buffer, Math.max(0, length)), System.nanoTime()));
            } while (length >= 0);
        }

        private void write(Socket to, BlockingQueue<Chunk> chunks) throws IOException, InterruptedException {
            while (true) {
                Chunk chunk = chunks.take();
                await(chunk.sent());
                if (chunk.bytes().length == 0) {
                    to.shutdownOutput();
                    return;
                }
                to.getOutputStream().write(chunk.bytes());
            }
        }

        private synchronized void await(long sent) throws InterruptedException {
            long left;
            while ((left = sent + delayNanos - System.nanoTime()) > 0 || held) {
                wait(held ? 0 : left / 1_000_000 + 1);
            }
        }
    }
}
