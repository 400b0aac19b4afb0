package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.protocol.worker.ForwardedUser;
import io.diagon.protocol.worker.ResponsePart;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests in. A request logs in as soon as its head has arrived, so that strangers cannot fill the memory with
 * bodies.
 */
@FunctionalInterface
public interface RestSecurity {
    String BASIC_CHALLENGE = "Basic realm=\"Diagon Search\"";

    /** Marks the requests of the console, which has a login form and wants no challenge. */
    String CONSOLE_HEADER = "x-diagon-console";

    /** Must not block. The result never fails. To cancel it releases the request. */
    CompletableFuture<Login> login(HttpRequest request, Channel channel);

    /** In a worker: the login that the front has checked. */
    default Login forwarded(HttpRequest request, ForwardedUser user, String address) {
        return Login.UNRESTRICTED.resultNow();
    }

    /** The login of one request. */
    interface Login {
        CompletableFuture<Login> UNRESTRICTED = CompletableFuture.completedFuture(_ -> Access.UNRESTRICTED);

        /** Fails unless the user may take the action. */
        Access authorize(Action action);

        /**
         * Fails unless the user may name the indices. This work grows with the cluster, so it may move the request.
         *
         * @param indices the index expression in the URL, in the user's tenant; empty: none
         */
        default void checkIndices(Access access, String indices) {}

        /** Why the login has failed; null if it has not. */
        default @Nullable SearchException refusal() {
            return null;
        }

        /** The key of the {@link io.diagon.memory.Sender}, for the {@link FairShare} of memory and queues. */
        default String user() {
            return FairShare.NO_USER;
        }

        /** The heap of the identity, unless the requests of its user share it. */
        default int heapBytes() {
            return 0;
        }

        /** Whether the request goes to a route that needs no login. Its client keeps the limits of strangers. */
        default boolean isGuest() {
            return false;
        }

        /** The {@code WWW-Authenticate} header of a response with status 401. */
        default String challenge() {
            return BASIC_CHALLENGE;
        }

        /** The client's address and TLS session. */
        default Peer peer() {
            return Peer.UNKNOWN;
        }

        default void answered(int status) {}

        /** A worker calls this instead of {@link #answered}, because the front writes the audit log. */
        default void reportTo(ResponsePart.Builder head) {}
    }
}
