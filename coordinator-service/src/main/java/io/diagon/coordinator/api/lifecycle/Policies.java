package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.StoredObject;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.lifecycle.Policy;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** Stores policies in the cluster state. Thread-safe. */
public final class Policies {
    private final IndexCommands commands;

    public Policies(IndexCommands commands) {
        this.commands = commands;
    }

    /** Reads the local cluster state. Fails with {@code RESOURCE_NOT_FOUND} if the policy is missing. */
    public Policy get(Policy.Kind kind, String name) {
        Policy policy = commands.state().policy(kind, name);
        if (policy == null) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "Policy not found [" + name + "]");
        }
        return policy;
    }

    /** The job whose outbox has the messages of the policy. */
    static String jobOf(Policy policy) {
        return JobKind.jobOf(
                StoredObject.kindOf(policy.getKind()),
                UUID.nameUUIDFromBytes(policy.getNameBytes().toByteArray()).toString());
    }

    /** Parses the stored definition on every call. */
    static Json definition(Policy policy) {
        return Json.parseDefinition(policy.getDefinition());
    }

    /** @param patterns of names; none: all */
    public List<Policy> matching(Policy.Kind kind, List<String> patterns) {
        return commands.state().policies(kind).stream()
                .filter(policy -> patterns.isEmpty() || Wildcards.matchesAny(patterns, policy.getName()))
                .toList();
    }

    /** @param seqNo of the policy that this one replaces; negative: there must be none */
    public Policy put(Policy.Kind kind, String name, Json definition, long seqNo) {
        if (kind == Policy.Kind.INDEX) {
            IndexPolicy policy = IndexPolicy.parseNew(definition);
            checkTemplates(name, policy);
            ClusterState cluster = commands.state();
            policy.states()
                    .values()
                    .forEach(state -> state.actions().forEach(step -> step.requireAllowed(cluster.settings())));
            if (IndexPolicy.needsVersion11(definition)) {
                FeatureLevels.requireReached(
                        cluster.featureLevel(), FeatureLevels.VERSION_1_1, "no_alias, prevent_empty_rollover, any_of");
            }
        } else {
            SnapshotPolicy.parse(name, definition);
        }
        List<Json> notices = IndexPolicy.notices(definition);
        if (!notices.isEmpty() || definition.find("notification").isPresent()) {
            FeatureLevels.requireReached(commands.state().featureLevel(), FeatureLevels.VERSION_1_1, "notification");
        }
        notices.forEach(notice -> Template.of(JobNotice.parse(notice).template(), commands.state()));
        return change(kind, name, known -> {
            if ((known.getRevision() == 0 ? -1 : known.getSeqNo()) != seqNo) {
                throw new SearchException(
                        ErrorCode.VERSION_CONFLICT,
                        "[" + name + "]: version conflict, "
                                + (seqNo < 0 ? "document already exists" : "required seqNo [" + seqNo + "]"));
            }
            return known.toBuilder()
                    .setDefinition(definition.toBytes())
                    .setSeqNo(seqNo + 1)
                    .setUpdatedMillis(System.currentTimeMillis());
        });
    }

    /** Deletes by kind and name, and waits for the master. Retries after a concurrent change. */
    public void delete(Policy policy) {
        change(policy.getKind(), policy.getName(), known -> known.toBuilder().clearDefinition());
    }

    /** Repeats the edit if a job has stored its progress meanwhile. */
    private Policy change(Policy.Kind kind, String name, Function<Policy, Policy.Builder> edit) {
        while (true) {
            ClusterState state = commands.state();
            Policy changed = edit.apply(
                            Objects.requireNonNullElse(state.policy(kind, name), Policy.getDefaultInstance()))
                    .setKind(kind)
                    .setName(name)
                    .build();
            try {
                commands.execute(ClusterCommand.newBuilder().setPutPolicy(changed), IndexActions.TIMEOUT);
                return changed;
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.VERSION_CONFLICT
                        || !commands.await(next -> next.newerThan(state), IndexActions.TIMEOUT)) {
                    throw failure;
                }
            }
        }
    }

    /** Otherwise it would be left to chance which policy a new index gets. */
    private void checkTemplates(String name, IndexPolicy policy) {
        if (policy.templates().stream()
                .anyMatch(own -> own.included().count() < own.patterns().size())) {
            FeatureLevels.requireReached(
                    commands.state().featureLevel(), FeatureLevels.VERSION_1_1, "exclusions in ism_template");
        }
        for (Policy other : commands.state().policies(Policy.Kind.INDEX)) {
            boolean overlaps = IndexPolicy.templatesOf(other).stream()
                    .anyMatch(theirs -> policy.templates().stream()
                            .anyMatch(own -> own.priority() == theirs.priority()
                                    && own.included()
                                            .anyMatch(pattern -> theirs.included()
                                                    .anyMatch(their -> Wildcards.overlap(pattern, their)))));
            if (overlaps && !other.getName().equals(name)) {
                throw SearchException.invalid("New policy " + name + " has an ISM template that matches one of policy ["
                        + other.getName() + "], please use a different priority");
            }
        }
    }
}
