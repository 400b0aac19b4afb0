package io.diagon.coordinator.http;

import io.diagon.memory.FairShare;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointProperties;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.WebFilter;

/**
 * Limits the memory of the separate port of probes and metrics. It has no logins, so a connection serves one request.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
class MetricsPortConfiguration {
    private static final int MAX_CONNECTIONS = 256;
    private static final int MAX_SCRAPES = 8;
    /** Spring keeps the last 64 media types that it has parsed, each with forty times its bytes. */
    private static final int MAX_HEAD_BYTES = 4 << 10;

    private final SequencedSet<Channel> open = new LinkedHashSet<>();

    @Bean
    WebServerFactoryCustomizer<NettyReactiveWebServerFactory> metricsServer() {
        RequestHeads heads = new RequestHeads(RequestHeads.DEFAULT_LIMIT);
        UnsentResponses unsent = new UnsentResponses(UnsentResponses.DEFAULT_LIMIT);
        return factory -> factory.addServerCustomizers(
                server -> server.maxKeepAliveRequests(1)
                        .httpRequestDecoder(
                                limits -> limits.maxHeaderSize(MAX_HEAD_BYTES).maxInitialLineLength(MAX_HEAD_BYTES))
                        .idleTimeout(Duration.ofSeconds(10))
                        .doOnChannelInit((_, channel, _) -> {
                            heads.count(channel);
                            channel.pipeline().addFirst(countingIn(unsent));
                            admit(channel);
                        }),
                LimitedHeaders::useIn);
    }

    /**
     * A scrape waits for a thread of Reactor, also after its connection has closed. Probes need those threads too, so
     * scrapes may take only a few.
     */
    @Bean
    WebFilter scrapeLimit(WebEndpointProperties endpoints) {
        Semaphore scrapes = new Semaphore(MAX_SCRAPES);
        return (exchange, chain) -> {
            if (exchange.getRequest().getPath().value().startsWith(endpoints.getBasePath() + "/health")) {
                return chain.filter(exchange);
            }
            if (scrapes.tryAcquire()) {
                return chain.filter(exchange).doFinally(_ -> scrapes.release());
            }
            exchange.getResponse().setStatusCode(HttpStatus.SERVICE_UNAVAILABLE);
            return exchange.getResponse().setComplete();
        };
    }

    private static ChannelHandler countingIn(UnsentResponses unsent) {
        return new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                long bytes = message instanceof ByteBuf part ? part.readableBytes() : 0;
                unsent.add(ctx.write(message, promise.unvoid()), FairShare.NO_USER, bytes);
            }
        };
    }

    /** Closes the oldest connection instead of the new one, which may be a probe. */
    private synchronized void admit(Channel channel) {
        open.add(channel);
        channel.closeFuture().addListener(_ -> forget(channel));
        if (open.size() > MAX_CONNECTIONS) {
            var _ = open.removeFirst().close();
        }
    }

    private synchronized void forget(Channel channel) {
        open.remove(channel);
    }
}
