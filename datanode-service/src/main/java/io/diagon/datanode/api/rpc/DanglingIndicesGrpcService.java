package io.diagon.datanode.api.rpc;

import io.diagon.datanode.lifecycle.cluster.DanglingIndices;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.cluster.DanglingIndicesServiceGrpc;
import io.diagon.protocol.cluster.DeleteDanglingRequest;
import io.diagon.protocol.cluster.ListDanglingRequest;
import io.grpc.stub.StreamObserver;

/** Lists and deletes dangling indices for coordinators. Calls block on virtual threads. */
public final class DanglingIndicesGrpcService extends DanglingIndicesServiceGrpc.DanglingIndicesServiceImplBase {
    private final DanglingIndices indices;

    public DanglingIndicesGrpcService(DanglingIndices indices) {
        this.indices = indices;
    }

    @Override
    public void list(ListDanglingRequest request, StreamObserver<DanglingIndicesResponse> observer) {
        Calls.answer(observer, indices::list);
    }

    @Override
    public void delete(DeleteDanglingRequest request, StreamObserver<DanglingIndicesResponse> observer) {
        Calls.answer(observer, () -> {
            indices.delete(request.getIndexUuid());
            return indices.list();
        });
    }
}
