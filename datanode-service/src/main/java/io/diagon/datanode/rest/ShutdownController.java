package io.diagon.datanode.rest;

import io.diagon.datanode.DataNode;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/**
 * Takes the node out of the cluster before its process is stopped. Only a process on the same host, or in the same pod,
 * may ask. The header is required, so that opening the address or following a link does not stop a node.
 */
@RestController
final class ShutdownController {
    static final String HEADER = "X-Diagon-Shutdown";
    static final String HEADER_VALUE = "pre-stop";

    private final DataNode node;

    ShutdownController(DataNode node) {
        this.node = node;
    }

    record Response(String node, ShutdownReason reason, ShutdownResult.Outcome outcome) {}

    /**
     * Responds when the node has left the cluster. The node then serves requests until its process is stopped, and does
     * not join again.
     */
    @GetMapping("/shutdown")
    ResponseEntity<?> leaveCluster(
            @RequestHeader(name = HEADER, required = false) @Nullable String value, HttpServletRequest request) {
        // The address that the client has connected to. Unlike the address of the client, no header can change it.
        if (!InetAddress.ofLiteral(request.getLocalAddr()).isLoopbackAddress()) {
            return ResponseEntity.of(ProblemDetail.forStatusAndDetail(
                            HttpStatus.FORBIDDEN,
                            "the node leaves the cluster only when it is asked on the loopback interface"))
                    .build();
        }
        if (!HEADER_VALUE.equals(value)) {
            return ResponseEntity.of(ProblemDetail.forStatusAndDetail(
                            HttpStatus.BAD_REQUEST,
                            "the node leaves the cluster when it is asked with [" + HEADER + ": " + HEADER_VALUE + "]"))
                    .build();
        }
        ShutdownResult result = node.leaveCluster();
        return ResponseEntity.ok(new Response(node.name(), result.reason(), result.outcome()));
    }
}
