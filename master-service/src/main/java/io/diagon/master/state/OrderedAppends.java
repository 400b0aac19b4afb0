package io.diagon.master.state;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * The gRPC transport of Ratis, with two more rules. A vote waits for a running append. A follower confirms an entry
 * only after its flush, whereas Ratis 3.3 confirms a repeated batch from memory. Each server creates its own instance.
 */
final class OrderedAppends implements RpcType {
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
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                ProxyFactory proxy = new ProxyFactory(server);
                proxy.addAdvice((MethodInterceptor) call -> intercept(server, call));
                return super.newRaftServerRpc((RaftServer) proxy.getProxy());
            }
        };
    }

    private @Nullable Object intercept(RaftServer server, MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        if (method.equals("requestVote")) {
            // Ratis checks the term of an append before it adds the entries. A vote in between would ignore them.
            synchronized (this) {
                return call.proceed();
            }
        }
        return method.equals("appendEntriesAsync")
                        && call.getArguments()[0] instanceof AppendEntriesRequestProto request
                        && request.getEntriesCount() > 0
                ? append(server, request).copy().orTimeout(REPLY_SECONDS, TimeUnit.SECONDS)
                : call.proceed();
    }

    /** The log fails one of two concurrent appends. They meet when a leader replaces a stream that is still read. */
    private synchronized CompletableFuture<?> append(RaftServer server, AppendEntriesRequestProto request)
            throws IOException {
        RaftLog log = server.getDivision(RatisServer.GROUP).getRaftLog();
        TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
        boolean isRepeated = log.contains(last);
        var reply = server.appendEntriesAsync(request);
        if (isRepeated) {
            return newest.thenCompose(_ -> reply);
        }
        if (log.contains(last)) {
            newest = reply;
        }
        return reply;
    }
}
