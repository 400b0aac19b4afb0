package io.diagon.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class GrpcFailuresTest {
    @Test
    void describesAnUnreachableNodeInOneLine() {
        SearchException failure = GrpcFailures.fromStatus(Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException("Connection refused: /10.0.0.1:9301"))
                .asRuntimeException());

        assertThat(failure.code()).isEqualTo(ErrorCode.NODE_NOT_CONNECTED);
        assertThat(failure).hasMessage("call failed [UNAVAILABLE: io exception: Connection refused: /10.0.0.1:9301]");
    }

    @Test
    void aLongFailureFitsIntoTheTrailers() {
        String text = "語".repeat(1900);
        SearchException failure =
                SearchException.causedBy(SearchException.noSuchIndex(text), ErrorCode.ILLEGAL_ARGUMENT, text);

        StatusRuntimeException status = GrpcFailures.toStatus(failure);

        SearchException received = GrpcFailures.fromStatus(status);
        assertThat(received.code()).isEqualTo(ErrorCode.ILLEGAL_ARGUMENT);
        assertThat(received.toFailure().getSerializedSize() * 4 / 3
                        + 9 * status.getStatus().getDescription().length())
                .isLessThan(7500);
    }

    @Test
    void preservesTheFailureOfTheServer() {
        SearchException failure = new SearchException(ErrorCode.NOT_MASTER, "this master is not the leader");

        assertThat(GrpcFailures.fromStatus(GrpcFailures.toStatus(failure)))
                .hasMessage(failure.getMessage())
                .extracting(SearchException::code)
                .isEqualTo(ErrorCode.NOT_MASTER);
    }
}
