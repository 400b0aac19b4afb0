package io.diagon.script.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import io.diagon.protocol.worker.ScriptReply;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.DocumentLookup;
import io.diagon.script.sandbox.Sandbox;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ShardScriptsTest {
    @Test
    void aScriptKeepsNoSourceAfterItsBlock() {
        DocumentLookup doc = new DocumentLookup();
        var params = doc.params(Map.of());
        doc.setBlock(FormulaTest.BLOCK);
        assertThat(params.get("_source")).isNotNull();
        doc.setBlock(null);
        assertThatThrownBy(() -> params.get("_source")).hasMessageContaining("no document");
    }

    @Test
    void manyOpenScriptsCanBeBlamedForAFullHeap() {
        ShardScripts scripts = new ShardScripts(Scripts.ofResolved(), ShardId.getDefaultInstance());
        ScriptCall.Builder open = ScriptCall.newBuilder();
        Script.Builder script = open.getOpenBuilder().getFieldBuilder().getScriptBuilder();
        script.setLang("painless").setSource("1");
        Supplier<ScriptReply> answer = () -> scripts.answer(open.build(), (_, _) -> ScriptColumn.getDefaultInstance());
        assertThat(answer.get().hasOpened()).isTrue();
        assertThat(scripts.hasState()).isFalse();
        for (int i = 0; i < 1000; i++) {
            assertThat(answer.get().hasOpened()).isTrue();
        }
        assertThat(scripts.hasState()).isTrue();
    }

    @Test
    void theParametersOfAllScriptsCountWithTheirHeap() {
        ShardScripts scripts = new ShardScripts(Scripts.ofResolved(), ShardId.getDefaultInstance());
        String params = "{\"p\": [" + "null,".repeat((int) (Sandbox.MAX_BYTES / 120)) + "null]}";
        ScriptField field = ScriptField.newBuilder()
                .setScript(Script.newBuilder()
                        .setLang("painless")
                        .setSource("1")
                        .setParams(ByteString.copyFromUtf8(params)))
                .build();
        ScriptCall open = ScriptCall.newBuilder()
                .setOpen(ScriptCall.Open.newBuilder().setField(field))
                .build();
        Supplier<ScriptReply> answer = () -> scripts.answer(open, (_, _) -> ScriptColumn.getDefaultInstance());
        assertThat(answer.get().hasOpened()).isTrue();
        assertThatThrownBy(answer::get).hasMessageContaining("keep more than");
    }
}
