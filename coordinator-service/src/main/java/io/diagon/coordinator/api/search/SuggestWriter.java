package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.Suggested;
import io.diagon.dsl.json.JsonMembers;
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
            json.writeArrayPropertyStart(key("completion", suggester.getName())).writeStartObject();
            writeInput(suggester.getText(), 0, suggester.getText().length());
            JsonMembers.writeArray(json, "options", suggested.completions().get(i), documents::write);
            json.writeEndObject().writeEndArray();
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
        JsonMembers.writeObjects(json, key(type, name), corrections.getEntriesList(), entry -> {
            writeInput(entry.getText(), entry.getOffset(), entry.getLength());
            JsonMembers.writeObjects(json, "options", entry.getOptionsList(), option -> {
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
            });
        });
    }

    private String key(String type, String name) {
        return typedKeys ? type + "#" + name : name;
    }

    private void writeInput(String text, int offset, int length) {
        json.writeStringProperty("text", text);
        json.writeNumberProperty("offset", offset);
        json.writeNumberProperty("length", length);
    }
}
