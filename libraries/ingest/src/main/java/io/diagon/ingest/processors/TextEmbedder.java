package io.diagon.ingest.processors;

/** The models of the {@code text_embedding} processor. */
public interface TextEmbedder {
    /** @throws io.diagon.error.SearchException ILLEGAL_ARGUMENT if this node does not have the model */
    void require(String model);

    /** Returns one embedding for a text of any length. Blocks. */
    float[] ofText(String model, String text);
}
