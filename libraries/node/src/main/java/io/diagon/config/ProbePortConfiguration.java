package io.diagon.config;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.NioEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;

/**
 * Keeps the HTTP port of a master or a data node open for probes. At its limit of connections, Tomcat accepts no more,
 * so slow clients without a login could make Kubernetes restart the node.
 */
@AutoConfiguration
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
public class ProbePortConfiguration {
    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> probePort() {
        return factory -> {
            factory.setProtocol(Protocol.class.getName());
            factory.addEngineValves(new WithoutLanguage());
        };
    }

    /** An error page looks for texts in the client's language, and the JDK keeps each name that it has tried. */
    private static final class WithoutLanguage extends ValveBase {
        WithoutLanguage() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            request.getCoyoteRequest().getMimeHeaders().removeHeader("accept-language");
            getNext().invoke(request, response);
        }
    }

    /** Tomcat creates it by its name. */
    public static final class Protocol extends Http11NioProtocol {
        public Protocol() {
            super(new EvictingEndpoint());
        }
    }

    /** At the limit, it closes the oldest connection of the address that has the most. */
    private static final class EvictingEndpoint extends NioEndpoint {
        /** From the oldest on. Only the accepting thread uses it. */
        private final Map<SocketChannel, InetAddress> clients = new LinkedHashMap<>();

        @Override
        protected boolean setSocketOptions(SocketChannel accepted) {
            clients.keySet().retainAll(connections.keySet());
            clients.put(accepted, accepted.socket().getInetAddress());
            if (getConnectionCount() >= getMaxConnections()) {
                var byAddress = clients.keySet().stream()
                        .collect(Collectors.groupingBy(clients::get, LinkedHashMap::new, Collectors.toList()));
                evict(Collections.max(byAddress.values(), Comparator.comparingInt(List::size))
                        .getFirst());
            }
            return super.setSocketOptions(accepted);
        }

        /** Tomcat closes the connection when its request has ended, so the limit also bounds the requests. */
        private void evict(SocketChannel client) {
            clients.remove(client);
            try {
                client.shutdownInput().shutdownOutput();
            } catch (IOException _) {
                // It has just been closed.
            }
        }
    }
}
