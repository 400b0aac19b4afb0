package io.diagon.coordinator.core.access;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.Replacements;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.RemoteNames;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchContext;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Authorizes the parts of one request. It travels with the request, which changes threads. A method that is given a
 * cluster state needs the whole one.
 *
 * <p>The file has over 400 lines, because all checks share the user, the action and the audit of refusals.
 *
 * @param renewal returns a user with the current roles, or fails if the account or token is gone
 * @param tenant the header {@code securitytenant}; empty: the global tenant
 * @param action what the request does to its indices
 * @param denials gets each refusal for the audit log, also those of single items
 * @param targets gets the indices that the body of a request names, for the audit log
 */
public record Access(
        Identity user,
        UnaryOperator<Identity> renewal,
        String tenant,
        Action action,
        Consumer<String> denials,
        Consumer<String> targets,
        ComplianceLog compliance) {
    /** For what the coordinator does on its own. */
    public static final Access UNRESTRICTED = withoutLogin(Identity.UNRESTRICTED, Action.SEARCH);

    /** For a request without a login. It permits nothing. */
    public static final Access GUEST = withoutLogin(Identity.of("guest", "", Privileges.of(Set.of())), Action.LOGIN);

    /** Each item of a request may repeat it. */
    private static final int MAX_TENANT_LENGTH = 255;

    private static Access withoutLogin(Identity user, Action action) {
        return new Access(user, UnaryOperator.identity(), "", action, _ -> {}, _ -> {}, ComplianceLog.NONE);
    }

    /** Fails unless the user may use a route with this action. */
    public static Access toRoute(
            Identity user,
            UnaryOperator<Identity> renewal,
            String tenant,
            Action action,
            Consumer<String> denials,
            Consumer<String> targets,
            ComplianceLog compliance) {
        if (tenant.length() > MAX_TENANT_LENGTH) {
            throw SearchException.invalid("a tenant has more than [" + MAX_TENANT_LENGTH + "] characters");
        }
        Access access = new Access(user, renewal, tenant, action.onIndices(), denials, targets, compliance);
        access.require(action);
        return access;
    }

    /** The access of the same user and request for another action. Checks no permission. */
    public Access to(Action other) {
        return new Access(user, renewal, tenant, other, denials, targets, compliance);
    }

    /** The access with the user's current roles. Work without an overall deadline takes it for each batch. */
    public Access renewed() {
        return new Access(renewal.apply(user), renewal, tenant, action, denials, targets, compliance);
    }

    /** Whether the user may do the action on all documents and fields of all indices. */
    public boolean isUnrestricted() {
        return user.privileges().isUnrestricted(action);
    }

    /**
     * The expression itself, unless it is just the index of OpenSearch Dashboards: then the alias of the requested
     * tenant.
     */
    public String inTenant(String expression) {
        if (tenant.isEmpty()
                || !expression.equals(user.privileges().tenants().tenancy().index())) {
            return expression;
        }
        String alias = tenantAlias();
        return alias.isEmpty() ? expression : alias;
    }

    /** Empty for the global tenant. */
    public String tenantAlias() {
        return user.privileges().tenants().aliasFor(tenant, user.name());
    }

    /** Fails with {@code FORBIDDEN} if the user lacks the action. For an index action, any index is enough. */
    public void require(Action other) {
        if (!user.privileges().permits(other)) {
            throw to(other).denied("");
        }
    }

    /**
     * The state with only the permitted indices and their visible fields. Patterns and aliases that are resolved in it
     * find nothing else.
     */
    public ClusterState view(ClusterState state) {
        return user.privileges().view(state, action);
    }

    /**
     * Checks the names of an index expression. Its patterns need no check, because they are resolved in the
     * {@link #view}.
     */
    public void checkExpression(ClusterState state, String expression) {
        if (isUnrestricted()) {
            return;
        }
        for (String name : expression.split(",", -1)) {
            if (!name.isEmpty()
                    && !name.equals("_all")
                    && !name.startsWith("-")
                    && !Wildcards.isPattern(name)
                    && !(action.takesRemoteNames() && RemoteNames.isRemote(name, state.settings()))) {
                checkName(state, name);
            }
        }
    }

    /** Checks the name of an index or alias. The error for a forbidden name is the same whether it exists or not. */
    public void checkName(ClusterState state, String name) {
        if (isUnrestricted()) {
            return;
        }
        // The index or alias that has this name now may be gone when the master creates it.
        boolean isNew = action == Action.CREATE_INDEX || action == Action.CREATE_DATA_STREAM;
        Map<String, IndexMetadata> permitted = isNew ? Map.of() : view(state).indices();
        boolean isPermitted = !isNew && state.indices().containsKey(name)
                ? permitted.containsKey(name)
                : user.privileges().permits(action, name) || isAliasIn(permitted, name);
        if (!isPermitted) {
            throw denied(name);
        }
    }

    /** Checks the name of a write, and the write index of an alias or a data stream. */
    public void checkWriteTarget(ClusterState state, String name) {
        checkName(state, name);
        if (!isUnrestricted()) {
            state.writeIndex(name).ifPresent(index -> checkName(state, index.getName()));
        }
    }

    private static boolean isAliasIn(Map<String, IndexMetadata> indices, String name) {
        RequestScope.current().spend(4L * indices.size());
        return indices.values().stream().anyMatch(index -> index.containsAliases(name));
    }

    /** A write may create its index with either of two permissions. */
    public void checkAutoCreate(String name) {
        if (!user.privileges().permits(Action.AUTO_CREATE_INDEX, name)
                && !user.privileges().permits(Action.CREATE_INDEX, name)) {
            throw to(Action.CREATE_INDEX).denied(name);
        }
    }

    /**
     * Checks an alias that is added to an index or removed from it. Permissions on an alias apply to its indices, so
     * the alias must not give the user any that the index does not. It must have no rules for the user either: others
     * write to its name, and the mapping of the index decides what a rule hides.
     */
    public void checkAlias(String alias, IndexMetadata index) {
        checkDefinition(() -> IndexMetadata.newBuilder().setName(alias).build());
        Privileges privileges = user.privileges();
        if (!privileges.permits(Action.CHANGE_ALIASES, alias)) {
            throw to(Action.CHANGE_ALIASES).denied(alias);
        }
        for (Action each : Action.values()) {
            if (!privileges.isUnrestricted(each)
                    && privileges.permits(each, alias)
                    && !privileges.permits(each, index)) {
                throw to(each).denied(index.getName());
            }
        }
    }

    /**
     * Checks an alias that a template gives to the new indices of a pattern, whoever creates them. Like any alias, it
     * must not give the user a permission that the pattern does not.
     */
    public void checkAliasOfTemplate(String alias, String pattern) {
        Privileges privileges = user.privileges();
        String names = alias.replace("{index}", pattern);
        checkDefinition(() -> IndexMetadata.newBuilder().setName(names).build());
        boolean mayBeGuarded = Wildcards.isPattern(names) && (privileges.hasRules() || Wildcards.overlap(names, ".*"));
        if (mayBeGuarded
                ? !privileges.isUnrestricted(Action.CHANGE_ALIASES)
                : !privileges.permits(Action.CHANGE_ALIASES, names)) {
            throw to(Action.CHANGE_ALIASES).denied(alias);
        }
        for (Action each : Action.values()) {
            boolean mayGive = alias.contains("{index}")
                    ? each.scope() == Action.Scope.INDEX && privileges.permits(each)
                    : privileges.permits(each, alias);
            if (mayGive && !privileges.permitsEverywhere(each) && !privileges.permits(each, pattern)) {
                throw to(each).denied(pattern);
            }
        }
    }

    /**
     * Checks the alias that a rollover passes on. It must give the user no permission that the name of the new index
     * does not. The next name of a series needs only the permissions that the old name had. A chosen name decides where
     * the documents of others go, now and after later rollovers. So it is a change of the alias.
     */
    public void checkRollover(String alias, String oldName, String newName, boolean isNextName) {
        Privileges privileges = user.privileges();
        if (!isNextName && !privileges.permits(Action.CHANGE_ALIASES, alias)) {
            throw to(Action.CHANGE_ALIASES).denied(alias);
        }
        for (Action each : Action.values()) {
            if (!privileges.isUnrestricted(each)
                    && privileges.permits(each, alias)
                    && !privileges.permits(each, newName)
                    && (!isNextName || privileges.permits(each, oldName))) {
                throw to(each).denied(newName);
            }
        }
    }

    /**
     * Checks the name from which a policy or an administrator may derive the successors of a new index. They get its
     * aliases at any time. So the user needs the permissions of the index for all its dates.
     */
    public void checkSeries(String name, String providedName) {
        if (DateMathNames.NUMBERED.matcher(providedName).matches()) {
            requireAsOn(name, DateMathNames.toPattern(providedName));
        }
    }

    /** Requires each permission on the second name that the user has on the first. */
    private void requireAsOn(String first, String second) {
        Privileges privileges = user.privileges();
        for (Action each : Action.values()) {
            if (privileges.permits(each, first) && !privileges.permits(each, second)) {
                throw to(each).denied(second);
            }
        }
    }

    /**
     * Checks a new index that joins a data stream. It gets the documents of the stream, and the permissions on the
     * stream apply to it. So the user needs the same permissions on both names.
     */
    public void checkBacking(String name, String stream, long generation) {
        if (!name.equals(DataStreams.indexName(stream, generation))) {
            requireAsOn(name, stream);
            requireAsOn(stream, name);
        }
    }

    /** Checks the aliases of an index that does not exist yet. */
    public void checkAliasesOfNew(String name, Set<String> aliases) {
        IndexMetadata index = IndexMetadata.newBuilder().setName(name).build();
        aliases.forEach(alias -> checkAlias(alias, index));
    }

    /**
     * Checks a resize. The copy has none of the rules of its source, so the user must be allowed to read all of the
     * source.
     */
    public void checkCopy(IndexMetadata source, String target) {
        Privileges privileges = user.privileges();
        if (!privileges.permits(Action.SEARCH, source)
                || !privileges.rules(source).equals(IndexRules.NONE)) {
            throw to(Action.SEARCH).denied(source.getName());
        }
        if (!privileges.permits(Action.CREATE_INDEX, target)) {
            throw to(Action.CREATE_INDEX).denied(target);
        }
    }

    /**
     * Checks a restore. Today's aliases decide who may read the source, because those in the snapshot may have been
     * removed or added since. A deleted index has no aliases that could tell its rules, so only users without any rules
     * may restore it.
     *
     * @param saved the index as the snapshot has it, with its data stream
     */
    public void checkRestore(ClusterState state, IndexMetadata saved, String target) {
        Privileges privileges = user.privileges();
        Optional<IndexMetadata> current = state.indexByUuid(saved.getUuid());
        if (!privileges.rules(saved).equals(IndexRules.NONE) || (current.isEmpty() && privileges.hasRules())) {
            throw to(Action.SEARCH).denied(saved.getName());
        }
        checkCopy(current.orElseGet(() -> saved.toBuilder().clearAliases().build()), target);
    }

    /** Checks an action that runs later without the user, such as that of a policy. */
    public void require(Action other, IndexMetadata index) {
        if (!user.privileges().permits(other, index)) {
            throw to(other).denied(index.getName());
        }
    }

    /** Policies run without a user, on any index. So their author needs what they do on all indices. */
    public void requireEverywhere(Action... actions) {
        for (Action each : actions) {
            if (!user.privileges().permitsEverywhere(each)) {
                throw to(each).denied("*");
            }
        }
    }

    /** A query tells about the documents that it runs on. So an action that reads none runs it only if this holds. */
    public boolean maySearch(IndexMetadata index) {
        return user.privileges().permits(Action.SEARCH, index);
    }

    /** Whether a role hides fields of the index. */
    public boolean hidesFields(IndexMetadata index) {
        return !isUnrestricted() && !user.privileges().rules(index).fields().isEmpty();
    }

    /** Whether the user sees hashes instead of some texts of the index. */
    public boolean masksFields(IndexMetadata index) {
        return !isUnrestricted() && !user.privileges().rules(index).masked().isEmpty();
    }

    /**
     * Checks a shard that is read, and returns the {@code ReadRestriction} for its requests; empty: none. An action
     * that shows no documents needs the permission to search.
     */
    public ByteString restriction(ClusterState state, ShardId shard) {
        if (!action.showsDocuments()) {
            return to(Action.SEARCH).restriction(state, shard);
        }
        if (isUnrestricted()) {
            return ByteString.EMPTY;
        }
        checkName(state, shard.getIndexName());
        IndexMetadata index = state.indices().get(shard.getIndexName());
        if (index == null) {
            throw SearchException.noSuchIndex(shard.getIndexName());
        }
        return user.privileges()
                .restriction(index.getUuid().equals(shard.getIndexUuid()) ? index : unlisted(state, index, shard))
                .now();
    }

    /** An index that this one has replaced, or the target of its rebuild. The present aliases choose the rules. */
    private IndexMetadata unlisted(ClusterState state, IndexMetadata index, ShardId shard) {
        String uuid = shard.getIndexUuid();
        return state.indexByUuid(uuid)
                .filter(_ -> Replacements.since(uuid, index).isPresent()
                        || (index.getSplit().getPartnerUuid().equals(uuid)
                                && user.privileges().permits(Action.REBUILD, index)))
                .map(other -> index.toBuilder().setMapping(other.getMapping()).build())
                .orElseThrow(() -> SearchException.noSuchIndex(shard.getIndexName()));
    }

    /** Refuses a feature that would count hidden documents. */
    public void checkAllDocuments(IndexMetadata index, String feature) {
        if (!user.privileges().rules(index).queries().isEmpty()) {
            denials.accept(feature + " " + index.getName());
            throw new SearchException(
                    ErrorCode.FORBIDDEN,
                    "[" + feature + "] is not permitted with document-level security [" + index.getName() + "]");
        }
    }

    /** Only the user who has opened a scroll or a point in time may read it. */
    public void checkOwner(SearchContext context) {
        if (!context.getOwner().equals(user.principal())) {
            throw denied("search context of another user");
        }
    }

    /** The failures of a task may quote documents. So only its owner and the readers of all documents get them. */
    public void checkFailuresOf(String owner) {
        if (!maySeeResultsOf(owner)) {
            throw denied("failures of another user");
        }
    }

    /** Whether the user may see what the user with this principal has read. */
    public boolean maySeeResultsOf(String owner) {
        return owner.equals(user.principal()) || readsEverything();
    }

    /** Whether the user may search all documents and fields of all indices. */
    public boolean readsEverything() {
        return to(Action.SEARCH).isUnrestricted();
    }

    /** For {@code filter_by_backend_roles}. True also if the user {@link #readsEverything}. */
    public boolean sharesBackendRole(List<String> roles) {
        return readsEverything() || !Collections.disjoint(user.backendRoles(), roles);
    }

    /** Fails if objects are filtered by backend roles, and the user could not see a new one. */
    public void checkBackendRoles(boolean isFiltered) {
        if (isFiltered && !sharesBackendRole(user.backendRoles())) {
            throw new SearchException(ErrorCode.FORBIDDEN, "[filter_by_backend_roles] needs a user with backend roles");
        }
    }

    /** The same user may search this system index, and nothing else. So the lookups of a query find nothing. */
    public Access toOnly(String index) {
        return new Access(
                Identity.of(user.realm(), user.name(), Privileges.toSearch(index)),
                UnaryOperator.identity(),
                "",
                Action.SEARCH,
                denials,
                targets,
                ComplianceLog.NONE);
    }

    /** Whether the user may list and close the scroll or point in time. */
    public boolean mayManage(SearchContext context) {
        return context.getOwner().equals(user.principal()) || user.privileges().permits(Action.MANAGE_SEARCH_CONTEXTS);
    }

    /** The target is only for the audit log, because it may be the hidden index behind an alias. */
    private SearchException denied(String target) {
        denials.accept((action.permission() + " " + target).strip());
        return new SearchException(ErrorCode.FORBIDDEN, "no permissions for [" + action.permission() + "] and " + user);
    }

    /** Fails if the user has document or field rules on a new index with these names. */
    public void checkDefinition(Supplier<IndexMetadata> names) {
        if (user.privileges().hasRules()) {
            IndexMetadata index = names.get();
            if (!user.privileges().rules(index).equals(IndexRules.NONE)) {
                throw to(Action.PUT_MAPPING).denied(index.getName());
            }
        }
    }
}
