package io.diagon.dsl.template;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A mustache template. {@code {{name}}} is the value of a name, escaped as in a JSON string; {@code {{{name}}}} is not
 * escaped. Sections such as {@code {{#name}}…{{/name}}} repeat for the elements of a list. {@code
 * {{#toJson}}name{{/toJson}}} and {@code {{#join}}name{{/join}}} write a whole object or list. Partial templates
 * are rejected.
 *
 * <p>Values are looked up in maps and lists only: a template never calls a method of a value. Immutable.
 */
public final class Template {

    private final String source;
    private final @Nullable TemplatePart root;

    private Template(String source, @Nullable TemplatePart root) {
        this.source = source;
        this.root = root;
    }

    /** Fails with SCRIPT if the template is malformed. A text without tags is a template too. */
    public static Template parse(String source) {
        RequestScope.current().requireWorker();
        return new Template(source, source.contains("{{") ? new TemplateParser().parse(source) : null);
    }

    /** The template of a request, which may be stored. */
    public static Template of(Script script, ClusterState state) {
        Script inline = Scripts.inlined(state, script);
        if (!inline.getLang().equals("mustache")) {
            throw SearchException.invalid(
                    "a template must have the language [mustache], found [" + inline.getLang() + "]");
        }
        return parse(inline.getSource());
    }

    static SearchException invalid(String reason) {
        return new SearchException(ErrorCode.SCRIPT, reason);
    }

    /** Whether the text is always the same. */
    public boolean isConstant() {
        return root == null;
    }

    /** The original text, with its tags. */
    public String source() {
        return source;
    }

    /** @param model the value of a name without dots; null if there is none */
    public String render(Function<String, @Nullable Object> model) {
        if (root == null) {
            return source;
        }
        StringBuilder out = new StringBuilder();
        root.write(new TemplateScope(model), out);
        return out.toString();
    }
}
