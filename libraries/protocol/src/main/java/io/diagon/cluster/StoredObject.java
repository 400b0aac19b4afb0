package io.diagon.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.ProtocolMessageEnum;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.DeleteCodeCommand;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.record.ClusterRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A named definition of a user in the cluster state, such as a template, a script or a policy. The kinds of version 1.0
 * have messages and records of their own, and only this adapter lists them. All newer kinds are a {@link Resource}.
 *
 * @param kind as in the {@code resources} of a restore, such as {@code index_templates}
 * @param revision one more with each change; always 0 for a template
 * @param value an {@link IndexTemplate}, a {@link StoredCode}, a {@link Policy} or a {@link Resource}
 */
public record StoredObject(String kind, String name, long revision, Message value) {
    /** Reads the key and the revision from the value. */
    public static StoredObject of(Message value) {
        return switch (value) {
            case IndexTemplate template -> new StoredObject(kindOf(template.getKind()), template.getName(), 0, value);
            case StoredCode code -> new StoredObject(kindOf(code.getKind()), code.getId(), code.getVersion(), value);
            case Policy policy ->
                new StoredObject(kindOf(policy.getKind()), policy.getName(), policy.getRevision(), value);
            case Resource other -> new StoredObject(other.getKind(), other.getName(), other.getRevision(), value);
            default -> throw new IllegalArgumentException("no stored object has the " + value.getClass());
        };
    }

    /** @param released a kind of a template, of code or of a policy */
    public static String kindOf(ProtocolMessageEnum released) {
        return switch (released) {
            case IndexTemplate.Kind.COMPOSABLE -> "index_templates";
            case IndexTemplate.Kind.COMPONENT -> "component_templates";
            case IndexTemplate.Kind.LEGACY -> "templates";
            case StoredCode.Kind.INGEST_PIPELINE -> "ingest_pipelines";
            case StoredCode.Kind.SEARCH_PIPELINE -> "search_pipelines";
            case StoredCode.Kind.SCRIPT -> "scripts";
            case StoredCode.Kind.UDF -> "functions";
            case Policy.Kind.INDEX -> "ism_policies";
            case Policy.Kind.SNAPSHOT -> "sm_policies";
            default -> throw new IllegalArgumentException("the kind of a stored object is unknown");
        };
    }

    /** The objects of a snapshot. */
    public static Stream<StoredObject> allOf(GlobalState global) {
        return allOf(List.of(
                global.getTemplatesList(),
                global.getStoredCodeList(),
                global.getPoliciesList(),
                global.getResourcesList()));
    }

    static Stream<StoredObject> allOf(ClusterStateMessage state) {
        return allOf(List.of(
                state.getTemplatesList(),
                state.getStoredCodeList(),
                state.getPoliciesList(),
                state.getResourcesList()));
    }

    private static Stream<StoredObject> allOf(List<List<? extends Message>> values) {
        return values.stream().flatMap(List::stream).map(StoredObject::of);
    }

    /** The object that a record stores or {@linkplain #isRemovedBy removes}; null if the record does neither. */
    public static @Nullable StoredObject changedBy(ClusterRecord record) {
        DeleteCodeCommand code = record.getCodeRemoved();
        return switch (record.getKindCase()) {
            case TEMPLATE_PUT -> of(record.getTemplatePut());
            case TEMPLATE_REMOVED -> of(record.getTemplateRemoved());
            case CODE_PUT -> of(record.getCodePut());
            case CODE_REMOVED ->
                of(StoredCode.newBuilder()
                        .setKind(code.getKind())
                        .setId(code.getId())
                        .build());
            case POLICY_PUT -> of(record.getPolicyPut());
            case RESOURCE_PUT -> of(record.getResourcePut());
            default -> null;
        };
    }

    /** @param record changes this object */
    public boolean isRemovedBy(ClusterRecord record) {
        return record.hasTemplateRemoved()
                || record.hasCodeRemoved()
                || ((record.hasPolicyPut() || record.hasResourcePut())
                        && definition().isEmpty());
    }

    /** The bytes that the user has sent. A template has none, because the masters keep it parsed. */
    public ByteString definition() {
        return switch (value) {
            case StoredCode code -> code.getDefinition().concat(code.getModule());
            case Policy policy -> policy.getDefinition();
            case Resource other -> other.getDefinition();
            default -> ByteString.EMPTY;
        };
    }

    /** The user and the group whose share of the cluster state the object uses; empty: none. */
    public String owner() {
        return switch (value) {
            case IndexTemplate template -> template.getOwner();
            case StoredCode code -> code.getOwner();
            case Policy policy -> policy.getOwner();
            default -> ((Resource) value).getOwner();
        };
    }

    /** A copy with another {@link #owner}. */
    public StoredObject withOwner(String owner) {
        return of(
                switch (value) {
                    case IndexTemplate template ->
                        template.toBuilder().setOwner(owner).build();
                    case StoredCode code -> code.toBuilder().setOwner(owner).build();
                    case Policy policy -> policy.toBuilder().setOwner(owner).build();
                    default -> ((Resource) value).toBuilder().setOwner(owner).build();
                });
    }

    /** @param stateVersion a node with this version of the cluster state has the object */
    public ClusterRecord putRecord(long newRevision, long stateVersion) {
        ClusterRecord.Builder record = ClusterRecord.newBuilder();
        switch (value) {
            case IndexTemplate template -> record.setTemplatePut(template);
            case StoredCode code ->
                record.setCodePut(code.toBuilder().setVersion(newRevision).setStateVersion(stateVersion));
            case Policy policy -> record.setPolicyPut(policy.toBuilder().setRevision(newRevision));
            default -> record.setResourcePut(((Resource) value).toBuilder().setRevision(newRevision));
        }
        return record.build();
    }

    /** It has only the key of the object. */
    public ClusterRecord removalRecord() {
        ClusterRecord.Builder record = ClusterRecord.newBuilder();
        switch (value) {
            case IndexTemplate template ->
                record.getTemplateRemovedBuilder().setKind(template.getKind()).setName(name);
            case StoredCode code ->
                record.getCodeRemovedBuilder().setKind(code.getKind()).setId(name);
            case Policy policy ->
                record.getPolicyPutBuilder().setKind(policy.getKind()).setName(name);
            default -> record.getResourcePutBuilder().setKind(kind).setName(name);
        }
        return record.build();
    }

    /** Adds the object to a snapshot, without the progress of its jobs. */
    public void addTo(GlobalState.Builder global) {
        switch (value) {
            case IndexTemplate template -> global.addTemplates(template);
            case StoredCode code -> global.addStoredCode(code);
            case Policy policy ->
                global.addPolicies(policy.toBuilder().clearCreation().clearDeletion());
            default -> global.addResources((Resource) value);
        }
    }

    void addTo(ClusterStateMessage.Builder state) {
        switch (value) {
            case IndexTemplate template -> state.addTemplates(template);
            case StoredCode code -> state.addStoredCode(code);
            case Policy policy -> state.addPolicies(policy);
            default -> state.addResources((Resource) value);
        }
    }
}
