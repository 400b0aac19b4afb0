package io.diagon.analysis.worker;

import io.diagon.error.SearchException;
import io.diagon.protocol.worker.ScriptedUpdates;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.Scripts;
import io.diagon.script.UpdateScript;
import io.diagon.script.sandbox.Sandbox;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Runs the scripts of updates. Thread-safe. */
final class UpdateScripts {
    /** A call ends early, so the scripts of other shards get their turn. */
    private static final Duration TURN = Duration.ofMillis(10);

    private final Scripts scripts;

    UpdateScripts(Scripts scripts) {
        this.scripts = scripts;
    }

    void update(ScriptedUpdates updates, TextWorkResult.Builder result) {
        BooleanSupplier isTurnOver = Sandbox.after(TURN);
        long bytes = 0;
        for (ScriptedUpdates.Document document : updates.getDocumentsList()) {
            TextWorkResult.Updated updated = run(updates.getIndex(), document);
            result.addUpdated(updated);
            bytes += updated.getSerializedSize();
            if (bytes >= TextService.RESULT_BYTES || isTurnOver.getAsBoolean()) {
                break;
            }
        }
    }

    private TextWorkResult.Updated run(String index, ScriptedUpdates.Document document) {
        try {
            UpdateScript.Result changed = new UpdateScript(scripts)
                    .run(
                            document.getScript(),
                            UpdateScript.ctx(
                                    document.getOp(),
                                    index,
                                    document.getId(),
                                    document.getRouting(),
                                    document.getVersion()),
                            document.getSource());
            return TextWorkResult.Updated.newBuilder()
                    .setOp(changed.text("op"))
                    .setSource(changed.source())
                    .build();
        } catch (SearchException failed) {
            return TextWorkResult.Updated.newBuilder()
                    .setFailure(failed.toFailure())
                    .build();
        }
    }
}
