package io.diagon.datanode.lifecycle.replication;

import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.grpc.stub.StreamObserver;

/** Connects a primary to the nodes that hold its copies. */
public interface ReplicaConnections {
    /** Opens a stream. The observer receives the answers one after another, on other threads. */
    StreamObserver<ReplicateRequest> replicate(Node node, StreamObserver<ReplicateResponse> answers);
}
