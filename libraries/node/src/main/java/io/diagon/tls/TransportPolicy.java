package io.diagon.tls;

import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.DanglingIndicesServiceGrpc;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.VersionRequest;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.replication.ReplicationServiceGrpc;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which gRPC calls a node may make, by the roles in its certificate. A method that is not listed here is
 * refused.
 */
final class TransportPolicy extends ServerTransportFilter implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(TransportPolicy.class);
    private static final Attributes.Key<Set<NodeRole>> ROLES = Attributes.Key.create("diagon-roles");

    /** Reads the certificate once for each connection. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null
                    ? attributes
                    : attributes.toBuilder()
                            .set(ROLES, CertificateRoles.of((X509Certificate) session.getPeerCertificates()[0]))
                            .build();
        } catch (SSLPeerUnverifiedException anonymous) {
            return attributes;
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Set<NodeRole> roles = Objects.requireNonNullElse(call.getAttributes().get(ROLES), Set.of());
        String service = Objects.requireNonNullElse(call.getMethodDescriptor().getServiceName(), "");
        if (!mayCall(roles, service, call.getMethodDescriptor().getFullMethodName())) {
            refuse(call, roles);
            return new ServerCall.Listener<>() {};
        }
        ServerCall.Listener<Q> handler = next.startCall(call, headers);
        if (!service.equals(MasterServiceGrpc.SERVICE_NAME)) {
            return handler;
        }
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(handler) {
            private boolean isRefused;

            @Override
            public void onMessage(Q request) {
                isRefused |= !maySend(roles, request);
                if (!isRefused) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (isRefused) {
                    refuse(call, roles);
                } else {
                    super.onHalfClose();
                }
            }
        };
    }

    private static boolean mayCall(Set<NodeRole> roles, String service, String method) {
        return switch (service) {
            case ShardSearchServiceGrpc.SERVICE_NAME,
                    ShardWriteServiceGrpc.SERVICE_NAME,
                    DanglingIndicesServiceGrpc.SERVICE_NAME,
                    RepositoryServiceGrpc.SERVICE_NAME -> roles.contains(NodeRole.COORDINATOR);
            case ReplicationServiceGrpc.SERVICE_NAME -> roles.contains(NodeRole.DATA);
            case ShardAdminServiceGrpc.SERVICE_NAME ->
                roles.contains(
                        method.equals(ShardAdminServiceGrpc.getCheckDefinitionMethod()
                                        .getFullMethodName())
                                ? NodeRole.MASTER
                                : NodeRole.COORDINATOR);
            case MasterServiceGrpc.SERVICE_NAME ->
                roles.contains(NodeRole.COORDINATOR)
                        || roles.contains(NodeRole.DATA)
                        || (roles.contains(NodeRole.MASTER)
                                && method.equals(MasterServiceGrpc.getDescribeVersionMethod()
                                        .getFullMethodName()));
            default -> false;
        };
    }

    private static boolean maySend(Set<NodeRole> roles, Object request) {
        boolean isCoordinator = roles.contains(NodeRole.COORDINATOR);
        return switch (request) {
            case RegisterRequest register ->
                roles.containsAll(register.getNode().getRolesList());
            case HeartbeatRequest _, VersionRequest _ -> true;
            case WatchStateRequest watch -> isCoordinator || !watch.hasSecurityVersion();
            case ClusterCommand command ->
                switch (command.getKindCase()) {
                    case SHARDS_STARTED,
                            SHARD_FAILED,
                            PRIMARY_HANDOFF,
                            REPORT_OPERATION,
                            REPORT_UPLOADS,
                            ADVANCE_INDEX -> roles.contains(NodeRole.DATA);
                    case NODE_SHUTDOWN -> true;
                    case REPORT_SPLIT ->
                        roles.contains(NodeRole.DATA)
                                || !command.getReportSplit().getFailure().isEmpty();
                    case PUT_MAPPING -> isCoordinator || command.getPutMapping().getDynamic();
                    default -> isCoordinator;
                };
            default -> isCoordinator;
        };
    }

    private static void refuse(ServerCall<?, ?> call, Set<NodeRole> roles) {
        String reason = "a certificate with the roles " + roles + " may not make this call ["
                + call.getMethodDescriptor().getFullMethodName() + "]";
        LOG.warn("{} from [{}]", reason, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
    }
}
