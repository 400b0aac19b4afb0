package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.cluster.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/** An HTTP connection that sends prepared requests. It uses little CPU, because the servers run on the same machine. */
public final class Connection implements AutoCloseable {
    private static final byte[] END_OF_LINE = "\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END_OF_HEAD = "\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END_OF_CHUNKS = "\r\n0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final String LENGTH = "content-length: ";

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private byte[] buffer = new byte[64 << 10];
    private int size;
    private int body;
    private boolean isChunked;

    public Connection(Endpoint server) throws IOException {
        socket = server.connect();
        socket.setTcpNoDelay(true);
        in = socket.getInputStream();
        out = socket.getOutputStream();
    }

    /** @param authorization empty: none */
    public static byte[] request(String authorization, String method, String path, String body) {
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        byte[] head = (method + " " + path
                        + " HTTP/1.1" + (authorization.isEmpty() ? "" : "\r\nauthorization: " + authorization)
                        + "\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: "
                        + content.length + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        byte[] request = Arrays.copyOf(head, head.length + content.length);
        System.arraycopy(content, 0, request, head.length, content.length);
        return request;
    }

    /** Sends a request and reads its whole response. Fails if the status is not 200. */
    void exchange(byte[] request) throws IOException {
        out.write(request);
        size = 0;
        int head = find(END_OF_HEAD, 0);
        while (head < 0) {
            read();
            head = find(END_OF_HEAD, 0);
        }
        body = head + END_OF_HEAD.length;
        String lines = new String(buffer, 0, head, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
        int length = lines.indexOf(LENGTH);
        isChunked = length < 0;
        if (!isChunked) {
            int from = length + LENGTH.length();
            int end = lines.indexOf('\r', from);
            int whole = body + Integer.parseInt(end < 0 ? lines.substring(from) : lines.substring(from, end));
            while (size < whole) {
                read();
            }
        } else {
            while (find(END_OF_CHUNKS, Math.max(body, size - END_OF_CHUNKS.length)) < 0) {
                read();
            }
        }
        if (!lines.startsWith("http/1.1 200")) {
            throw new IOException("answered " + new String(buffer, 0, size, StandardCharsets.UTF_8));
        }
    }

    /** Like {@link #exchange}, and returns the body of the response. */
    public byte[] fetch(byte[] request) throws IOException {
        exchange(request);
        if (!isChunked) {
            return Arrays.copyOfRange(buffer, body, size);
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream(size);
        int at = body;
        while (at < size) {
            int end = find(END_OF_LINE, at);
            int length = Integer.parseInt(new String(buffer, at, end - at, StandardCharsets.US_ASCII), 16);
            content.write(buffer, end + END_OF_LINE.length, length);
            at = end + length + 2 * END_OF_LINE.length;
        }
        return content.toByteArray();
    }

    private int find(byte[] text, int from) {
        for (int at = from; at + text.length <= size; at++) {
            if (Arrays.equals(buffer, at, at + text.length, text, 0, text.length)) {
                return at;
            }
        }
        return -1;
    }

    private void read() throws IOException {
        if (size == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * size);
        }
        int more = in.read(buffer, size, buffer.length - size);
        if (more < 0) {
            throw new EOFException("the server has closed the connection");
        }
        size += more;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
