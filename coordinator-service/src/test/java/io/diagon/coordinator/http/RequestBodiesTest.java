package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestBreaker;
import io.diagon.testing.Suite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class RequestBodiesTest {
    private static final int MAX_BYTES = 100_000;

    private static final BodyDecoder GZIP = new BodyDecoder("gzip", ContentFormat.JSON);

    private final RequestBodies bodies = new RequestBodies(
            MAX_BYTES, new FairShare(() -> 2 * MAX_BYTES + 1000), new RequestBreaker(() -> Long.MAX_VALUE));

    private static byte[] gzip(byte[] body) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(body);
        }
        return compressed.toByteArray();
    }

    /** Adds the content in parts of random length. */
    private static void send(byte[] content, RequestBodies.Body body, Random random) {
        ByteBuf rest = Unpooled.wrappedBuffer(content);
        while (rest.isReadable()) {
            body.add(rest.readSlice(1 + random.nextInt(rest.readableBytes())));
        }
    }

    @Test
    void aClosedBodyHoldsNoBytes() {
        RequestBodies.Body body = bodies.open("");
        body.add(Unpooled.wrappedBuffer(new byte[MAX_BYTES]));
        body.close();

        assertThat(body.content().size()).isZero();
    }

    private static void assertRefused(ErrorCode code, ThrowingCallable work) {
        assertThatThrownBy(work)
                .isInstanceOfSatisfying(
                        SearchException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    @Test
    void readsBodiesOfAnyLength() throws IOException {
        long seed = Suite.seed();
        Random random = new Random(seed);
        for (int length : new int[] {0, 1, 8191, 8192, 8193, 16384, 50_000, MAX_BYTES}) {
            byte[] content = new byte[length];
            random.nextBytes(content);
            try (RequestBodies.Body announced = bodies.open("");
                    RequestBodies.Body chunked = bodies.open("");
                    RequestBodies.Body compressed = bodies.open("")) {
                announced.checkLength(length);
                send(content, announced, random);
                assertThat(announced.content()).as("seed %s", seed).isEqualTo(ByteString.copyFrom(content));
                if (length < MAX_BYTES / 2) {
                    send(content, chunked, random);
                    assertThat(chunked.content()).as("seed %s", seed).isEqualTo(ByteString.copyFrom(content));
                    send(gzip(content), compressed, random);
                    GZIP.decode(compressed);
                    assertThat(compressed.content()).as("seed %s", seed).isEqualTo(ByteString.copyFrom(content));
                }
            }
            assertThat(bodies.inFlightBytes()).isZero();
        }
    }

    @Test
    void binaryValuesOfCborBecomeBase64() {
        try (RequestBodies.Body body = bodies.open("")) {
            send(new byte[] {(byte) 0xA1, 0x61, 'a', 0x41, 0}, body, new Random(1));
            new BodyDecoder("identity", ContentFormat.CBOR).decode(body);
            assertThat(body.content().toStringUtf8()).isEqualTo("{\"a\":\"AA==\"}\n");
        }
    }

    @Test
    void rejectsTooLongBodies() throws IOException {
        byte[] content = new byte[MAX_BYTES + 1];
        Random random = new Random(1);
        try (RequestBodies.Body body = bodies.open("")) {
            assertRefused(ErrorCode.CONTENT_TOO_LONG, () -> body.checkLength(content.length));
        }
        try (RequestBodies.Body body = bodies.open("")) {
            assertRefused(ErrorCode.CONTENT_TOO_LONG, () -> send(content, body, random));
        }
        try (RequestBodies.Body body = bodies.open("")) {
            send(gzip(content), body, random);
            assertRefused(ErrorCode.CONTENT_TOO_LONG, () -> GZIP.decode(body));
        }
        assertThat(bodies.inFlightBytes()).isZero();
    }

    @Test
    void countsOnlyReceivedBytesTowardsTheTotalLimit() {
        byte[] content = new byte[MAX_BYTES];
        Random random = new Random(1);
        try (RequestBodies.Body first = bodies.open("");
                RequestBodies.Body second = bodies.open("");
                RequestBodies.Body third = bodies.open("")) {
            first.checkLength(MAX_BYTES);
            send(new byte[10], first, random);
            assertThat(bodies.inFlightBytes()).isLessThan(10_000);
            second.checkLength(MAX_BYTES);
            send(content, second, random);
            third.checkLength(MAX_BYTES);
            assertRefused(ErrorCode.REJECTED_EXECUTION, () -> send(content, third, random));
        }
        assertThat(bodies.inFlightBytes()).isZero();
    }
}
