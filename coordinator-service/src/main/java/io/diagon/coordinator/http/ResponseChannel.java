package io.diagon.coordinator.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.concurrent.Future;

/** Takes the parts of a response to its client, or from a worker to its front. */
interface ResponseChannel {
    ByteBuf newBuffer(int bytes);

    /** Takes over the buffer of the part. The result completes when the socket has taken it. */
    Future<?> write(HttpObject part);

    /** Sends the last part. */
    void finish(HttpObject last, boolean keepAlive);

    /** Ends a response that is incomplete. */
    void close();

    /** Whether a slow client holds memory that other requests need. */
    boolean isMemoryShort();
}
