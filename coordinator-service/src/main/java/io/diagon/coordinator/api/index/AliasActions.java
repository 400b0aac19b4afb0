package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.AliasJson;
import io.diagon.coordinator.core.index.DefinitionPermission;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses changes of aliases into one action for each index and alias. */
public final class AliasActions {
    private static final IndexOptions ONLY_EXISTING =
            new IndexOptions(false, false, true, false, false).allowingClosed(true);
    /** Indices and aliases multiply, and the master decides about nothing else while it applies the actions. */
    private static final int MAX_ACTIONS = 50_000;

    private final ClusterState state;
    private final Access access;
    private final List<UpdateAliasesCommand.Action> actions = new ArrayList<>();

    private AliasActions(ClusterState state, Access access) {
        this.state = state;
        this.access = access;
    }

    /** Parses the body of a request to {@code _aliases}. */
    public static List<UpdateAliasesCommand.Action> parse(ClusterState state, Access access, Json body) {
        AliasActions parser = new AliasActions(state, access);
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            if (!member.getKey().equals("actions")) {
                throw member.getValue().malformed("[aliases] unknown field [" + member.getKey() + "]");
            }
            member.getValue().asList().forEach(parser::parseAction);
        }
        if (!body.members().containsKey("actions")
                || body.members().get("actions").asList().isEmpty()) {
            throw SearchException.validation("Must specify at least one alias action");
        }
        return parser.actions;
    }

    /** Returns one action for each index of the expression. Sends nothing to the master. */
    public static List<UpdateAliasesCommand.Action> add(
            ClusterState state, Access access, String expression, String alias, AliasMetadata metadata) {
        AliasActions parser = new AliasActions(state, access);
        parser.add(parser.indices(access, expression), List.of(alias), metadata);
        return parser.actions;
    }

    /** Throws if none of the aliases exists. */
    public static List<UpdateAliasesCommand.Action> remove(
            ClusterState state, Access access, String expression, List<String> aliases) {
        AliasActions parser = new AliasActions(state, access);
        parser.remove(parser.indices(access, expression), aliases, true);
        return parser.actions;
    }

    private void parseAction(Json namedAction) {
        if (namedAction.members().size() != 1) {
            throw namedAction.malformed("[alias_action] expects one of [add], [remove] or [remove_index]");
        }
        Map.Entry<String, Json> entry =
                namedAction.members().entrySet().iterator().next();
        if (entry.getKey().equals("remove_index")) {
            entry.getValue().allowOnly("remove_index", "index", "indices");
        }
        List<String> expressions = new ArrayList<>();
        List<String> aliases = new ArrayList<>();
        AliasMetadata.Builder metadata = AliasMetadata.newBuilder();
        Boolean mustExist = null;
        for (Map.Entry<String, Json> member : entry.getValue().members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "index", "indices" -> expressions.addAll(value.asTexts());
                case "alias", "aliases" -> {
                    aliases.addAll(value.asTexts());
                    if (aliases.isEmpty()) {
                        throw value.invalid("[aliases] can't be empty");
                    }
                }
                case "must_exist" -> mustExist = value.asBoolean();
                default -> {
                    if (!AliasJson.readMember(metadata, member.getKey(), value)) {
                        throw value.malformed("[" + entry.getKey() + "] unknown field [" + member.getKey() + "]");
                    }
                }
            }
        }
        if (expressions.isEmpty() || expressions.contains("")) {
            throw namedAction.invalid("One of [index] or [indices] is required");
        }
        if (aliases.isEmpty() && !entry.getKey().equals("remove_index")) {
            throw namedAction.invalid("One of [alias] or [aliases] is required");
        }
        String expression = String.join(",", expressions);
        switch (entry.getKey()) {
            case "add" -> add(indices(access, expression), aliases, metadata.build());
            case "remove" -> remove(indices(access, expression), aliases, mustExist);
            case "remove_index" ->
                indices(access.to(Action.DELETE_INDEX), expression).forEach(index -> {
                    access.targets().accept(index.getName());
                    IndexBlocks.check(state, index, IndexBlocks.Level.DELETE);
                    append(UpdateAliasesCommand.Action.newBuilder()
                            .setType(UpdateAliasesCommand.Action.Type.REMOVE_INDEX)
                            .setIndexUuid(index.getUuid())
                            .build());
                });
            default -> throw namedAction.malformed("[alias_action] unknown field [" + entry.getKey() + "]");
        }
    }

    private void add(List<IndexMetadata> indices, List<String> aliases, AliasMetadata metadata) {
        for (String alias : aliases) {
            IndexNames.checkAlias(alias);
            DefinitionPermission.checkAlias(state, alias, access);
            for (IndexMetadata index : indices) {
                access.checkAlias(alias, index);
                AliasJson.checkFilter(alias, metadata, index.getMapping());
                append(UpdateAliasesCommand.Action.newBuilder()
                        .setType(UpdateAliasesCommand.Action.Type.ADD)
                        .setIndexUuid(index.getUuid())
                        .setAlias(alias)
                        .setMetadata(metadata)
                        .build());
            }
        }
    }

    /** @param mustExist null: at least one of the aliases must exist */
    private void remove(List<IndexMetadata> indices, List<String> aliases, @Nullable Boolean mustExist) {
        int before = actions.size();
        for (IndexMetadata index : indices) {
            for (String alias : index.getAliasesMap().keySet().stream().sorted().toList()) {
                if (Wildcards.selects(aliases, alias)) {
                    access.checkAlias(alias, index);
                    append(UpdateAliasesCommand.Action.newBuilder()
                            .setType(UpdateAliasesCommand.Action.Type.REMOVE)
                            .setIndexUuid(index.getUuid())
                            .setAlias(alias)
                            .setMustExist(Boolean.TRUE.equals(mustExist))
                            .build());
                }
            }
        }
        if (actions.size() == before && !Boolean.FALSE.equals(mustExist)) {
            throw new SearchException(
                    ErrorCode.ALIASES_NOT_FOUND, "aliases [" + String.join(",", aliases) + "] missing");
        }
    }

    private void append(UpdateAliasesCommand.Action action) {
        if (actions.size() == MAX_ACTIONS) {
            throw SearchException.validation(
                    "a request changes at most [" + MAX_ACTIONS + "] pairs of index and alias");
        }
        actions.add(action);
    }

    /** It takes no aliases, because the action would apply to the whole of their indices. */
    private List<IndexMetadata> indices(Access to, String expression) {
        to.checkExpression(state, expression);
        return IndexResolver.resolve(
                        to.view(state), expression, ONLY_EXISTING.lenientIf(!to.isUnrestricted()), Names.INDICES)
                .stream()
                .map(ResolvedIndex::index)
                .toList();
    }
}
