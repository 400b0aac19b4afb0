package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StoredObject;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.lifecycle.Policy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredObjectChangesTest {
    private static final ByteString BODY = ByteString.copyFromUtf8("{}");
    private static final Resource MONITOR = Resource.newBuilder()
            .setKind("monitors")
            .setName("a")
            .setDefinition(BODY)
            .build();

    static Stream<Message> objects() {
        return Stream.of(
                IndexTemplate.newBuilder()
                        .setKind(IndexTemplate.Kind.LEGACY)
                        .setName("a")
                        .build(),
                StoredCode.newBuilder()
                        .setKind(StoredCode.Kind.UDF)
                        .setId("a")
                        .setDefinition(BODY)
                        .build(),
                Policy.newBuilder()
                        .setKind(Policy.Kind.SNAPSHOT)
                        .setName("a")
                        .setDefinition(BODY)
                        .build(),
                MONITOR);
    }

    @ParameterizedTest
    @MethodSource("objects")
    void eachKindIsPublishedSavedAndRemoved(Message value) {
        ClusterState state = put(ClusterState.UNKNOWN, value);
        StoredObject stored = state.objects().replacedBy(StoredObject.of(value)).orElseThrow();
        GlobalState.Builder snapshot = GlobalState.newBuilder();
        stored.addTo(snapshot);

        assertThat(ClusterState.of(state.toMessage()).objects().all()).containsExactly(stored);
        assertThat(StoredObject.allOf(snapshot.build())).containsExactly(stored);
        assertThat(StoredObjectChanges.remove(List.of(value)).applyTo(state).objects())
                .isEqualTo(ClusterState.UNKNOWN.objects());
    }

    @Test
    void aChangeNeedsTheStoredRevision() {
        ClusterState state = put(ClusterState.UNKNOWN, MONITOR);

        assertThatThrownBy(() -> put(state, MONITOR)).hasMessageContaining("version conflict");
        assertThat(put(state, MONITOR.toBuilder().setRevision(1).build())
                        .objects()
                        .all())
                .extracting(StoredObject::revision)
                .containsExactly(2L);
    }

    private static ClusterState put(ClusterState state, Message value) {
        return StoredObjectChanges.compareAndPut(state, StoredObject.of(value)).applyTo(state);
    }
}
