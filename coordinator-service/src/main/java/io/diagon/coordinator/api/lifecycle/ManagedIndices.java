package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ManageIndexCommand;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.PolicySettings;
import io.diagon.sql.function.Patterns;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves indices through their policies. Each step is stored in the cluster state before the next begins. Thread-safe.
 */
public final class ManagedIndices {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedIndices.class);

    static final String NEEDS_STATE =
            "The new policy deletes indices and differs in the state of this one, so change_policy needs a [state]";

    private static final Set<String> LONG_ACTIONS = Set.of("force_merge", "snapshot", "rollup", "transform");

    private final IndexAction.Clients cluster;
    private final PolicyHistory history;

    public ManagedIndices(IndexAction.Clients cluster, PolicyHistory history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** Changes the progress of an index for a user. The edit is repeated if the policy has taken a step meanwhile. */
    public void update(IndexMetadata index, Function<ManagedIndex, ManagedIndex.Builder> edit) {
        try {
            store(index, edit.apply(index.getManaged()));
        } catch (SearchException failure) {
            Function<ClusterState, Optional<IndexMetadata>> newer = state -> state.indexByUuid(index.getUuid())
                    .filter(next ->
                            next.getManaged().getRevision() > index.getManaged().getRevision());
            if (failure.code() != ErrorCode.VERSION_CONFLICT
                    || !cluster.commands().await(state -> newer.apply(state).isPresent(), IndexActions.TIMEOUT)) {
                throw failure;
            }
            update(newer.apply(cluster.commands().state()).orElseThrow(() -> failure), edit);
        }
    }

    /** Fails with {@code VERSION_CONFLICT} if the progress of the index has changed since it was read. */
    private void store(IndexMetadata index, ManagedIndex.Builder managed) {
        cluster.commands()
                .execute(
                        ClusterCommand.newBuilder()
                                .setManageIndex(ManageIndexCommand.newBuilder()
                                        .setIndexUuid(index.getUuid())
                                        .setManaged(managed.setRevision(
                                                index.getManaged().getRevision()))),
                        IndexActions.TIMEOUT);
    }

    /** @param state empty: the default state */
    public static ManagedIndex.Builder begin(Policy policy, String state, long nowMillis) {
        return ManagedIndex.newBuilder()
                .setPolicy(policy)
                .setState(
                        state.isEmpty()
                                ? IndexPolicy.ifValid(policy)
                                        .map(IndexPolicy::defaultState)
                                        .orElse("")
                                : state)
                .setStateMillis(nowMillis)
                .setActionMillis(nowMillis)
                .setMessage("Successfully initialized policy: " + policy.getName());
    }

    /** Gives each index the policy whose template matched best when the index was created. */
    void attachPolicies(ClusterState state) {
        record Match(IndexPolicy.Template template, Policy policy) {}
        List<Match> templates = state.policies(Policy.Kind.INDEX).stream()
                .flatMap(
                        policy -> IndexPolicy.templatesOf(policy).stream().map(template -> new Match(template, policy)))
                .sorted(Comparator.comparingInt(match -> -match.template().priority()))
                .toList();
        for (IndexMetadata index :
                templates.isEmpty() ? List.<IndexMetadata>of() : state.indices().values()) {
            if (!index.hasManaged()) {
                String name = index.hasBacking() ? index.getBacking().getDataStream() : index.getName();
                // A hidden or restricted index is marked as having no policy. So it gets none when that changes.
                boolean isLeftOut = (!index.hasBacking() && IndexSettings.HIDDEN.in(index.getSettingsMap()))
                        || !PolicySettings.AUTO_MANAGE.in(index.getSettingsMap());
                List<Match> matches = templates.stream()
                        .filter(match -> match.template().matches(name))
                        .toList();
                // A better match that is newer may have had an earlier version, which would have kept the index.
                matches.stream()
                        .filter(match -> match.policy().getUpdatedMillis() <= index.getCreationMillis())
                        .findFirst()
                        .ifPresent(match -> attach(
                                index,
                                isLeftOut || isRestricted(state, index) || !match.equals(matches.getFirst())
                                        ? ManagedIndex.newBuilder()
                                        : begin(
                                                match.policy(),
                                                "",
                                                cluster.clock().millis())));
            }
        }
    }

    /** The share of one owner may be full. The next round tries again, and the other indices need not wait for it. */
    private void attach(IndexMetadata index, ManagedIndex.Builder managed) {
        try {
            store(index, managed);
        } catch (SearchException refused) {
            if (refused.code().status() >= 500) {
                throw refused;
            }
            LOG.warn("an index cannot get its policy [{}]: {}", index.getName(), refused.getMessage());
        }
    }

    static boolean isRestricted(ClusterState state, IndexMetadata index) {
        try {
            return Patterns.matcher(PolicySettings.RESTRICTED_INDICES.in(state.settings()), index.getName())
                    .matches();
        } catch (SearchException tooComplex) {
            return true; // a policy may delete, so it needs proof that the index is not protected
        }
    }

    /** @param mayBeLong whether the step may be an action that takes hours */
    record Turn(String indexUuid, boolean mayBeLong) {}

    enum Outcome {
        ADVANCED,
        WAITS,
        NEEDS_LONG_TURN
    }

    /** Takes the next step of an index. */
    Outcome take(Turn turn) {
        ClusterState state = cluster.commands().state();
        IndexMetadata index = state.indexByUuid(turn.indexUuid()).orElse(null);
        if (index == null
                || !isRunning(index)
                || isRestricted(state, index)
                || !PolicySettings.ENABLED.in(state.settings())) {
            return Outcome.WAITS;
        }
        if (!turn.mayBeLong() && isAtLongAction(index)) {
            return Outcome.NEEDS_LONG_TURN;
        }
        return advance(index) ? Outcome.ADVANCED : Outcome.WAITS;
    }

    private static boolean isAtLongAction(IndexMetadata index) {
        ManagedIndex managed = index.getManaged();
        List<IndexPolicy.Step> actions = IndexPolicy.stateOf(managed).actions();
        return managed.getAction() < actions.size()
                && LONG_ACTIONS.contains(actions.get(managed.getAction()).name());
    }

    /** Takes one step. Returns whether the index has reached another action or state. */
    private boolean advance(IndexMetadata index) {
        ManagedIndex.Builder next = step(index, index.getManaged());
        ManagedIndex before = index.getManaged();
        if (next.build().equals(before)) {
            return false;
        }
        boolean exists = cluster.commands().state().indexByUuid(index.getUuid()).isPresent();
        if (exists) {
            if (next.getFailed()) {
                reportFailure(index, next.build());
            }
            store(index, next);
        }
        boolean hasAdvanced =
                next.getStateMillis() != before.getStateMillis() || next.getAction() != before.getAction();
        if (hasAdvanced) {
            history.add(index, before.toBuilder().setMessage(next.getMessage()).build());
        } else if (next.getFailed() || next.getRetries() > before.getRetries()) {
            history.add(index, next.build());
        }
        return exists && hasAdvanced;
    }

    /** Precedes the step that stores the failure, so a crash repeats the message and does not lose it. */
    private void reportFailure(IndexMetadata index, ManagedIndex failed) {
        try {
            Policies.definition(failed.getPolicy())
                    .find("error_notification")
                    .map(notice -> PolicyProgress.tell(
                            JobNotice.parse(notice),
                            index,
                            failed,
                            cluster.commands().state()))
                    .ifPresent(message -> cluster.jobs().post(Policies.jobOf(failed.getPolicy()), message));
        } catch (SearchException failure) {
            LOG.warn("the error_notification has failed [{}]: {}", index.getName(), failure.getMessage());
        }
    }

    static boolean isRunning(IndexMetadata index) {
        return index.getManaged().hasPolicy()
                && !index.getManaged().getFailed()
                && index.getSplit().getPhase() != Split.Phase.RETIRED;
    }

    private ManagedIndex.Builder step(IndexMetadata index, ManagedIndex managed) {
        IndexPolicy policy = IndexPolicy.ifValid(managed.getPolicy()).orElse(null);
        if (policy == null
                || (managed.hasNextPolicy()
                        && IndexPolicy.ifValid(managed.getNextPolicy()).isEmpty())) {
            return managed.toBuilder()
                    .setFailed(true)
                    .setMessage("The policy is malformed. Remove it from the index, and store it again");
        }
        IndexPolicy.State state = policy.state(managed.getState());
        long now = cluster.clock().millis();
        if (managed.getAction() < state.actions().size()) {
            return act(index, state.actions().get(managed.getAction()), now);
        }
        if (managed.hasNextPolicy()) {
            return changePolicy(managed, now);
        }
        for (IndexPolicy.Transition transition : state.transitions()) {
            if ((transition.schedule() == null || transition.schedule().next(managed.getActionMillis()) <= now)
                    && transition.conditions().stream()
                            .allMatch(condition -> condition.isMet(
                                    index,
                                    () -> cluster.stats()
                                            .ofIndex(cluster.commands().state(), index),
                                    now))) {
                return begin(managed.getPolicy(), transition.state(), now)
                        .setMessage("Transitioning to " + transition.state() + " [index=" + index.getName() + "]");
            }
        }
        return managed.toBuilder()
                .setMessage(
                        state.transitions().isEmpty()
                                ? "The policy is completed"
                                : "Evaluating transition conditions [index=" + index.getName() + "]");
    }

    /** Without a named state, the index stays in its own, whose actions it has done. */
    private static ManagedIndex.Builder changePolicy(ManagedIndex managed, long now) {
        Policy policy = managed.getNextPolicy();
        IndexPolicy parsed = IndexPolicy.of(policy);
        if (!managed.getNextState().isEmpty()) {
            return begin(policy, managed.getNextState(), now);
        }
        if (parsed.needsStateAfter(managed)) {
            return managed.toBuilder().clearNextPolicy().setFailed(true).setMessage(NEEDS_STATE);
        }
        IndexPolicy.State same = parsed.states().get(managed.getState());
        return same == null
                ? begin(policy, "", now)
                : begin(policy, managed.getState(), now)
                        .setStateMillis(managed.getStateMillis())
                        .setAction(same.actions().size());
    }

    private ManagedIndex.Builder act(IndexMetadata index, IndexPolicy.Step step, long now) {
        ManagedIndex.Builder next = index.getManaged().toBuilder();
        if (now - next.getActionMillis() > step.timeoutMillis()) {
            return next.setFailed(true).setMessage("Action timed out");
        }
        if (next.getRetries() > 0 && now - next.getRetryMillis() < step.delayMillis(next.getRetries())) {
            return next;
        }
        try {
            step.requireAllowed(cluster.commands().state().settings());
            return step.action().run(index, cluster)
                    ? next.setAction(next.getAction() + 1)
                            .setActionMillis(cluster.clock().millis())
                            .clearRetries()
                            .clearRetryMillis()
                            .setMessage("Successfully completed " + step.name() + " [index=" + index.getName() + "]")
                    : next.setMessage("Pending " + step.name() + " [index=" + index.getName() + "]");
        } catch (SearchException failure) {
            next.setMessage("Failed " + step.name() + ": " + failure.getMessage());
            if (failure.code().retryable() || failure.code() == ErrorCode.SNAPSHOT_IN_PROGRESS) {
                return next; // the action is right, and succeeds when the cluster is ready
            }
            return next.getRetries() < step.retries()
                    ? next.setRetries(next.getRetries() + 1).setRetryMillis(now)
                    : next.setFailed(true);
        }
    }
}
