package io.diagon.coordinator.search.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.dsl.FieldCatalog;
import io.diagon.coordinator.dsl.QueryContext;
import io.diagon.coordinator.script.ScriptThreads;
import io.diagon.coordinator.search.QueryPhase.ShardQueryResult;
import io.diagon.coordinator.search.SearchSteps;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import io.diagon.script.Scripts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SearchPipelinesTest {
    @Test
    void phaseResultsProcessorsChangeTheResultsOfTheShards() {
        List<ShardQueryResult> results =
                List.of(new ShardQueryResult(null, null, null, 0, 1), new ShardQueryResult(null, null, null, 0, 2));
        try (ScriptThreads threads =
                new ScriptThreads("test", 1, Duration.ofMinutes(1), new Scripts(_ -> ClusterState.UNKNOWN))) {
            SearchPipelines pipelines =
                    new SearchPipelines(threads, Map.of("reverse", _ -> Collections::reverse, "fail", _ -> _ -> {
                        throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "fails");
                    }));
            SearchSteps steps = pipelines.start(
                    ByteString.copyFromUtf8("""
      {"phase_results_processors": [{"fail": {"ignore_failure": true}}, {"reverse": {"tag": "t"}}]}"""),
                    SearchBody.newBuilder(),
                    new QueryContext(new FieldCatalog(List::of), 0));

            assertThat(steps.afterQuery(results)).isEqualTo(results.reversed());
        }
    }
}
