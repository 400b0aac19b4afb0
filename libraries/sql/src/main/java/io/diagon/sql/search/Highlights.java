package io.diagon.sql.search;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.HighlightParser;
import io.diagon.protocol.search.Highlight;
import java.util.Collection;

/** The options with which the engine fills the column {@code _highlight}. */
public final class Highlights {
    public static final String COLUMN = "_highlight";

    /** For the function {@code highlight}, which chooses its fields and its tags afterwards. */
    public static final Highlight OF_FUNCTION = Highlight.newBuilder()
            .addFields(HighlightParser.defaults()
                    .setField("*")
                    .addPreTags(Relevance.START)
                    .addPostTags(Relevance.END))
            .build();

    private Highlights() {}

    /** Reads the member {@code highlight} of PPL: a list of fields, or an object as in a search. */
    public static Highlight parse(Json body) {
        Highlight.Field.Builder defaults =
                HighlightParser.defaults().addPreTags("<em>").addPostTags("</em>");
        Json fields = body.isObject() ? body.required("fields") : body;
        if (body.isObject()) {
            withOptions(defaults, body.with("fields", null));
        }
        Collection<String> names = fields.isObject() ? fields.members().keySet() : fields.asTexts();
        Highlight.Builder highlight = Highlight.newBuilder();
        names.forEach(name -> highlight.addFields(
                withOptions(defaults.clone().setField(name), fields.members().getOrDefault(name, Json.EMPTY_OBJECT))));
        return highlight.build();
    }

    private static Highlight.Field.Builder withOptions(Highlight.Field.Builder field, Json options) {
        options.allowOnly("highlight", "pre_tags", "post_tags", "fragment_size", "number_of_fragments");
        options.find("pre_tags").ifPresent(tags -> field.setPreTags(0, tag(tags)));
        options.find("post_tags").ifPresent(tags -> field.setPostTags(0, tag(tags)));
        options.find("fragment_size").map(Json::asInt).ifPresent(field::setFragmentSize);
        options.find("number_of_fragments").map(Json::asInt).ifPresent(field::setNumberOfFragments);
        if (field.getFragmentSize() < 0 || field.getNumberOfFragments() < 0) {
            throw invalid("the numbers of [highlight] must not be negative");
        }
        return field;
    }

    /** The unified highlighter uses only the first one. */
    private static String tag(Json tags) {
        return tags.asTexts().stream().findFirst().orElseThrow(() -> invalid("[highlight] needs a tag"));
    }
}
