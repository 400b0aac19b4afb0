package io.diagon.master.index;

import com.google.common.collect.ImmutableSet;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.DeleteTemplateCommand;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.IndexTemplate.Kind;
import io.diagon.protocol.cluster.PutTemplateCommand;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Set;

/** Decides changes of the templates for new indices. Existing indices never change with a template. */
public final class TemplateChanges {
    private static final String FORBIDDEN_IN_PATTERN = "\\/?\"<>| ,#:";

    private TemplateChanges() {}

    /** Validates the composed template. Replaces one of the same kind and name, unless {@code create} is set. */
    public static Decision put(ClusterState state, PutTemplateCommand command) {
        IndexTemplate template = command.getTemplate();
        IndexTemplate known = state.template(template.getKind(), template.getName());
        if (known != null && command.getCreate()) {
            throw SearchException.invalid(text(template.getKind()) + " [" + template.getName() + "] already exists");
        }
        checkNames(template);
        if (template.getKind() == Kind.COMPOSABLE) {
            checkComponents(state, template);
            checkPriority(state, template);
        }
        IndexDefinition complete = IndexTemplates.compose(state, template);
        var _ = MappingMerge.merge(
                IndexMapping.getDefaultInstance(), complete.getMapping(), false, complete.getSettingsMap());
        Decision decision = StoredObjectChanges.put(state, StoredObject.of(template));
        DataStreamChanges.checkTemplates(state, decision.applyTo(state));
        return template.equals(known) ? Decision.NOTHING : decision;
    }

    private static String text(Kind kind) {
        return switch (kind) {
            case COMPOSABLE -> "index template";
            case COMPONENT -> "component template";
            case LEGACY, UNRECOGNIZED -> "index_template";
        };
    }

    private static void checkNames(IndexTemplate template) {
        String name = template.getName();
        if (name.indexOf(' ') >= 0) {
            throw invalid(template, "name must not contain a space");
        }
        for (String forbidden : List.of(",", "#", "*")) {
            if (name.contains(forbidden)) {
                throw invalid(template, "name must not contain a '" + forbidden + "'");
            }
        }
        if (name.startsWith("_")) {
            throw invalid(template, "name must not start with '_'");
        }
        if (!LowerCase.of(name).equals(name)) {
            throw invalid(template, "name must be lower cased");
        }
        for (String pattern : template.getIndexPatternsList()) {
            if (pattern.startsWith("_")) {
                throw invalid(template, "index_pattern [" + pattern + "] must not start with '_'");
            }
            if (pattern.chars().anyMatch(character -> FORBIDDEN_IN_PATTERN.indexOf(character) >= 0)) {
                throw invalid(
                        template,
                        "index_pattern [" + pattern
                                + "] must not contain the following characters [ , \", *, \\, <, |, ,, >, /, ?]");
            }
        }
    }

    private static SearchException invalid(IndexTemplate template, String reason) {
        return new SearchException(
                ErrorCode.INVALID_INDEX_TEMPLATE,
                "index_template [" + template.getName() + "] invalid, cause [Validation Failed: 1: " + reason + ";]");
    }

    private static void checkComponents(ClusterState state, IndexTemplate template) {
        List<String> missing = template.getComposedOfList().stream()
                .filter(name -> state.template(Kind.COMPONENT, name) == null)
                .toList();
        if (!missing.isEmpty()) {
            throw new SearchException(
                    ErrorCode.INVALID_INDEX_TEMPLATE,
                    "index_template [" + template.getName() + "] invalid, cause [index template [" + template.getName()
                            + "] specifies component templates " + missing + " that do not exist]");
        }
    }

    /** Otherwise it would be left to chance which of two templates applies. */
    private static void checkPriority(ClusterState state, IndexTemplate template) {
        for (IndexTemplate other : state.templates(Kind.COMPOSABLE)) {
            if (!other.getName().equals(template.getName())
                    && other.getPriority() == template.getPriority()
                    && IndexTemplates.overlap(other, template)) {
                throw SearchException.invalid("index template [" + template.getName() + "] has index patterns "
                        + template.getIndexPatternsList() + " matching patterns from existing templates ["
                        + other.getName() + "] with patterns (" + other.getName() + " => "
                        + other.getIndexPatternsList() + ") that have the same priority ["
                        + template.getPriority()
                        + "], multiple index templates may not match during index creation, "
                        + "please use a different priority");
            }
        }
    }

    /** Takes a name or a pattern; only {@code *} may match nothing. Rejects components that are in use. */
    public static Decision delete(ClusterState state, DeleteTemplateCommand command) {
        List<IndexTemplate> removed = state.templates(command.getKind()).stream()
                .filter(template -> Wildcards.matches(command.getName(), template.getName()))
                .toList();
        if (removed.isEmpty() && !command.getName().equals("*")) {
            throw new SearchException(
                    ErrorCode.INDEX_TEMPLATE_MISSING, "index_template [" + command.getName() + "] missing");
        }
        if (command.getKind() == Kind.COMPONENT) {
            checkUnused(state, removed.stream().map(IndexTemplate::getName).toList());
        }
        Decision decision = StoredObjectChanges.remove(removed);
        DataStreamChanges.checkTemplates(state, decision.applyTo(state));
        return decision;
    }

    private static void checkUnused(ClusterState state, List<String> components) {
        Set<String> removed = ImmutableSet.copyOf(components);
        List<String> users = state.templates(Kind.COMPOSABLE).stream()
                .filter(template -> template.getComposedOfList().stream().anyMatch(removed::contains))
                .map(IndexTemplate::getName)
                .toList();
        if (!users.isEmpty()) {
            throw SearchException.invalid("component templates " + components
                    + " cannot be removed as they are still in use by index templates " + users);
        }
    }
}
