package io.diagon.coordinator.api.rebuild;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;

/** Lets the simulation call the private classes of this package, without a web server and a job runner. */
public final class RebuildRuns {
    private final IndexCopy.Services services;

    public RebuildRuns(IndexCommands commands, BulkExecutor writes, NodeClient client, RequestBreaker breaker) {
        this.services = new IndexCopy.Services(commands, new ChangeFeed(client), writes, client, breaker);
    }

    /** The command of {@code POST _rebuild}. */
    public static ClusterCommand command(IndexMetadata source, String body, double perSecond) {
        return RebuildRequest.parse(Json.parse(ByteString.copyFromUtf8(body)), ByteString.EMPTY, false, perSecond)
                .toCommand(source)
                .build();
    }

    public void run(IndexMetadata source) {
        new RebuildRun(services, source).finish();
    }
}
