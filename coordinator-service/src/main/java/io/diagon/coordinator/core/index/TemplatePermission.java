package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexTemplate;
import java.util.List;
import java.util.stream.Stream;

/** A template applies to the indices of other users too, so its aliases must not open them to its author. */
final class TemplatePermission {
    private TemplatePermission() {}

    static void check(ClusterState state, ClusterCommand command, Access access) {
        if (command.hasPutTemplate()) {
            check(state, command.getPutTemplate().getTemplate(), access);
        }
        command.getRestore().getGlobal().getTemplatesList().forEach(template -> check(state, template, access));
    }

    /** Any template may use a component, also one that reaches the master first. */
    private static void check(ClusterState state, IndexTemplate template, Access access) {
        IndexTemplate stored = state.template(template.getKind(), template.getName());
        if (stored != null && reachOf(stored).equals(reachOf(template))) {
            return; // tools and restores repeat the templates that exist
        }
        List<String> patterns =
                template.getKind() == IndexTemplate.Kind.COMPONENT ? List.of("*") : template.getIndexPatternsList();
        withComponents(state, template)
                .flatMap(part -> part.getDefinition().getAliasesMap().keySet().stream())
                .forEach(alias -> patterns.forEach(pattern -> {
                    RequestScope.current().spend(Action.values().length);
                    access.checkAliasOfTemplate(alias, pattern);
                }));
    }

    /** Decides which indices get which aliases. */
    private static List<Object> reachOf(IndexTemplate template) {
        return List.of(
                template.getIndexPatternsList(),
                template.getPriority(),
                template.getTimestampField(),
                template.getComposedOfList(),
                template.getDefinition().getAliasesMap());
    }

    /** The template, and those of its components that exist. */
    static Stream<IndexTemplate> withComponents(ClusterState state, IndexTemplate template) {
        return Stream.concat(
                Stream.of(template),
                state.templates(IndexTemplate.Kind.COMPONENT).stream()
                        .filter(component -> template.getComposedOfList().contains(component.getName())));
    }
}
