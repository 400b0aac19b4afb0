package io.diagon.coordinator.http;

import java.time.Duration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;

/**
 * Limits the memory of the separate port of probes and metrics. It has no logins, so a connection serves one request.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
class MetricsPortConfiguration {
    @Bean
    WebServerFactoryCustomizer<NettyReactiveWebServerFactory> metricsServer() {
        RequestHeads heads = new RequestHeads(RequestHeads.DEFAULT_LIMIT);
        return factory -> factory.addServerCustomizers(server -> server.maxKeepAliveRequests(1)
                .idleTimeout(Duration.ofSeconds(10))
                .doOnChannelInit((_, channel, _) -> heads.count(channel)));
    }
}
