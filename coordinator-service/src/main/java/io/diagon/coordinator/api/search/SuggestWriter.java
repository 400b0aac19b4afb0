package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.Suggested;
import io.diagon.protocol.search.CompletionSuggester;
import io.diagon.protocol.search.Corrections;
import io.diagon.protocol.search.PhraseSuggester;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.TermSuggester;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/**
 * Writes {@code suggest} of a search response.
 *
 * @param typedKeys whether names are prefixed with the type of the suggester
 */
record SuggestWriter(boolean typedKeys, HitWriter documents, JsonGenerator json) {
    /** Writes nothing if the request has no suggester. */
    void write(ShardSearchRequest request, Suggested suggested) {
        List<CompletionSuggester> completions = request.getSuggestersList();
        if (completions.isEmpty() && suggested.corrections().isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart("suggest");
        for (int i = 0; i < completions.size(); i++) {
            CompletionSuggester suggester = completions.get(i);
            start("completion", suggester.getName());
            startEntry(suggester.getText(), 0, suggester.getText().length());
            suggested.completions().get(i).forEach(documents::write);
            endEntry();
            json.writeEndArray();
        }
        int next = 0;
        for (TermSuggester suggester : request.getTermSuggestersList()) {
            corrections("term", suggester.getName(), suggested.corrections().get(next++), false);
        }
        for (PhraseSuggester suggester : request.getPhraseSuggestersList()) {
            boolean highlighted = !suggester.getPreTag().isEmpty();
            corrections("phrase", suggester.getName(), suggested.corrections().get(next++), highlighted);
        }
        json.writeEndObject();
    }

    private void corrections(String type, String name, Corrections corrections, boolean highlighted) {
        start(type, name);
        for (Corrections.Entry entry : corrections.getEntriesList()) {
            startEntry(entry.getText(), entry.getOffset(), entry.getLength());
            for (Corrections.Option option : entry.getOptionsList()) {
                json.writeStartObject();
                json.writeStringProperty("text", option.getText());
                if (highlighted) {
                    json.writeStringProperty("highlighted", option.getHighlighted());
                }
                json.writeNumberProperty("score", option.getScore());
                if (type.equals("term")) {
                    json.writeNumberProperty("freq", option.getFrequency());
                }
                if (option.hasCollateMatch()) {
                    json.writeBooleanProperty("collate_match", option.getCollateMatch());
                }
                json.writeEndObject();
            }
            endEntry();
        }
        json.writeEndArray();
    }

    private void start(String type, String name) {
        json.writeArrayPropertyStart((typedKeys ? type + "#" : "") + name);
    }

    private void startEntry(String text, int offset, int length) {
        json.writeStartObject();
        json.writeStringProperty("text", text);
        json.writeNumberProperty("offset", offset);
        json.writeNumberProperty("length", length);
        json.writeArrayPropertyStart("options");
    }

    private void endEntry() {
        json.writeEndArray();
        json.writeEndObject();
    }
}
