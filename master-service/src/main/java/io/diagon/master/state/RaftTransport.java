package io.diagon.master.state;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC transport of Ratis, with three rules that Ratis 3.3 lacks. Each server creates its own instance.
 *
 * <ul>
 *   <li>A follower confirms a repeated batch only after its flush.
 *   <li>A vote waits for a running append.
 *   <li>A master with a {@link JoiningMarker} neither gives votes nor asks for them.
 * </ul>
 */
final class RaftTransport implements RpcType {
    /** A snapshot drops queued writes, whose replies then block their stream. An error makes the leader replace it. */
    private static final int REPLY_SECONDS = 30;

    /** The last append that added entries. The log flushes in order, so its success covers all earlier entries. */
    private CompletableFuture<?> newest = CompletableFuture.completedFuture(null);

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public GrpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            private volatile @Nullable GrpcServices services;

            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                services = super.newRaftServerRpc(proxy(RaftServer.class, server, call -> receive(server, call)));
                return proxy(
                        GrpcServices.class,
                        services,
                        call -> call.request() instanceof RequestVoteRequestProto
                                ? vote(server, call)
                                : call.proceed());
            }

            // An appender needs the class behind the proxy.
            @Override
            public LogAppender newLogAppender(RaftServer.Division division, LeaderState state, FollowerInfo follower) {

                return new GrpcLogAppender(division, state, follower) {
                    @Override
                    public GrpcServicesImpl getServerRpc() {
                        return (GrpcServicesImpl) Objects.requireNonNull(services);
                    }
                };
            }
        };
    }

    /** A call of a method of Ratis, which a proxy has intercepted. */
    private record Call(Object target, Method method, List<Object> arguments) {
        @Nullable
        Object request() {
            return arguments.isEmpty() ? null : arguments.getFirst();
        }

        @Nullable
        Object proceed() throws Throwable {
            try {
                return method.invoke(target, arguments.toArray());
            } catch (InvocationTargetException failure) {
                throw failure.getTargetException();
            }
        }
    }

    private interface Interceptor {
        @Nullable
        Object intercept(Call call) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, T target, Interceptor interceptor) {
        return Reflection.newProxy(
                type,
                (_, method, arguments) -> interceptor.intercept(
                        new Call(target, method, arguments == null ? List.of() : Arrays.asList(arguments))));
    }

    private @Nullable Object receive(RaftServer server, Call call) throws Throwable {
        return switch (call.request()) {
            case RequestVoteRequestProto _ -> {
                // Ratis checks the term of an append before it adds the entries. A vote in between would ignore them.
                synchronized (this) {
                    yield vote(server, call);
                }
            }
            case InstallSnapshotRequestProto _ -> {
                synchronized (this) {
                    marker(server).createIfEmpty();
                }
                yield call.proceed();
            }
            case AppendEntriesRequestProto request -> {
                JoiningMarker marker = marker(server);
                yield (request.getEntriesCount() == 0 ? server.appendEntriesAsync(request) : append(server, request))
                        .thenApply(reply -> marker.deleteIfCaughtUp(request, reply))
                        .orTimeout(REPLY_SECONDS, TimeUnit.SECONDS);
            }
            case null, default -> call.proceed();
        };
    }

    private static @Nullable Object vote(RaftServer server, Call call) throws Throwable {
        if (marker(server).exists()) {
            throw new IOException("master takes no part in elections until it has the log [" + server.getId() + "]");
        }
        return call.proceed();
    }

    /** The log fails one of two concurrent appends. They meet when a leader replaces a stream that is still read. */
    private synchronized CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, AppendEntriesRequestProto request) throws IOException {
        RaftLog log = server.getDivision(RatisServer.GROUP).getRaftLog();
        marker(server).createIfEmpty();
        boolean isRepeated = log.contains(lastOf(request));
        var reply = server.appendEntriesAsync(request);
        if (isRepeated) {
            return newest.thenCompose(_ -> reply);
        }
        if (log.contains(lastOf(request))) {
            newest = reply;
        }
        return reply;
    }

    /** The last position at which a follower that accepts the request has the leader's log. */
    static TermIndex lastOf(AppendEntriesRequestProto request) {
        return request.getEntriesCount() == 0
                ? TermIndex.valueOf(request.getPreviousLog())
                : TermIndex.valueOf(request.getEntriesList().getLast());
    }

    private static JoiningMarker marker(RaftServer server) throws IOException {
        return new JoiningMarker(server.getDivision(RatisServer.GROUP));
    }
}
