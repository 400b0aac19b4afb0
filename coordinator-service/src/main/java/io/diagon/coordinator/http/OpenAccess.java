package io.diagon.coordinator.http;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Senders;
import io.diagon.error.SearchException;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lets every request in while security is off. A request may choose its workload group. */
record OpenAccess(Supplier<ClusterState> state) implements RestSecurity {
    @Override
    public CompletableFuture<Login> login(HttpRequest request, Channel channel) {
        String group = request.headers().get(Senders.HEADER);
        if (group == null) {
            return Login.UNRESTRICTED;
        }
        try {
            return CompletableFuture.completedFuture(
                    new InGroup(Senders.keyOf(Identity.UNRESTRICTED, Map.of(), group, state.get())));
        } catch (SearchException refusal) {
            return CompletableFuture.completedFuture(_ -> {
                throw refusal;
            });
        }
    }

    record InGroup(String user) implements Login {
        @Override
        public Access authorize(Action action) {
            return Access.UNRESTRICTED;
        }
    }
}
