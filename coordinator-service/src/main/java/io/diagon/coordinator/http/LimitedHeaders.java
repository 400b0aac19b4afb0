package io.diagon.coordinator.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import reactor.netty.NettyPipeline;
import reactor.netty.http.server.HttpRequestDecoderSpec;
import reactor.netty.http.server.HttpServer;

/**
 * Headers or trailers that refuse more than a hundred lines, as Tomcat does. Netty limits only their bytes, and a line
 * of four bytes takes over a hundred on the heap.
 */
final class LimitedHeaders extends DefaultHttpHeaders {
    static final int MAX_LINES = 100;

    private static final HttpHeadersFactory FACTORY = new HttpHeadersFactory() {
        @Override
        public HttpHeaders newHeaders() {
            return new LimitedHeaders();
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
            return newHeaders();
        }
    };

    private LimitedHeaders() {}

    /** Reactor has no setting for the headers, so this replaces its decoder. The server's limits must be final. */
    static HttpServer useIn(HttpServer server) {
        HttpRequestDecoderSpec limits = server.configuration().decoder();
        HttpDecoderConfig config = new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.maxInitialLineLength())
                .setMaxHeaderSize(limits.maxHeaderSize())
                .setHeadersFactory(FACTORY)
                .setTrailersFactory(FACTORY);
        return server.doOnChannelInit((_, channel, _) -> channel.pipeline()
                .replace(
                        NettyPipeline.HttpCodec,
                        NettyPipeline.HttpCodec,
                        new HttpServerCodec(config, HttpConnection.MAX_PIPELINED)));
    }

    /** The decoder calls this for each line. */
    @Override
    public HttpHeaders add(CharSequence name, Object value) {
        if (size() == MAX_LINES) {
            throw new TooLongHttpHeaderException("the request has more than " + MAX_LINES + " headers");
        }
        return super.add(name, value);
    }
}
