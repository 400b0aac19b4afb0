package io.diagon.ingest.pipeline;

import io.diagon.dsl.template.Template;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import org.jspecify.annotations.Nullable;

/** The name of a field in the options of a processor. It may be a template. */
public final class FieldName {
    private final Template template;
    /** Null if the path depends on the document, or is invalid. */
    private final @Nullable FieldPath constant;

    FieldName(Template template) {
        this.template = template;
        this.constant = template.isConstant() ? parse(template.source()) : null;
    }

    /** Like OpenSearch, a pipeline may have an invalid path. It fails for each document. */
    private static @Nullable FieldPath parse(String text) {
        try {
            return FieldPath.parse(text);
        } catch (SearchException invalid) {
            return null;
        }
    }

    /** Whether it is the same for all documents. */
    public boolean isConstant() {
        return template.isConstant();
    }

    /** The text of the option. */
    public String text() {
        return template.source();
    }

    /** Fills the template with the values of the document. The result may be an invalid path. */
    public String render(IngestDocument document) {
        return template.render(document::find);
    }

    /** Renders and parses the name. An invalid path fails with ILLEGAL_ARGUMENT. */
    public FieldPath path(IngestDocument document) {
        return constant == null ? FieldPath.parse(render(document)) : constant;
    }
}
