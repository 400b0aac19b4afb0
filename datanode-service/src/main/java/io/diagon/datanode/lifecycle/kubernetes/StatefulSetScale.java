package io.diagon.datanode.lifecycle.kubernetes;

import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.kubernetes.KubernetesApi;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1StatefulSetSpec;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells from the StatefulSet of this pod whether the pod comes back after it stops. */
public final class StatefulSetScale {
    private static final Pattern POD = Pattern.compile("(.+)-([0-9]{1,9})");
    private static final int NOT_FOUND = 404;
    /** Kubernetes deletes the pod's service account together with the StatefulSet. */
    private static final int UNAUTHORIZED = 401;

    private final KubernetesApi api;
    private final String namespace;
    private final String pod;

    public StatefulSetScale(KubernetesApi api, String namespace, String pod) {
        this.api = api;
        this.namespace = namespace;
        this.pod = pod;
    }

    /**
     * Returns REMOVAL if the StatefulSet is scaled below the ordinal of this pod, DELETION if it is deleted, and
     * RESTART otherwise.
     *
     * @throws SearchException if the API server does not tell
     */
    public ShutdownReason shutdownReason() {
        Matcher name = POD.matcher(pod);
        if (!name.matches()) {
            return ShutdownReason.RESTART;
        }
        String set = name.group(1);
        try {
            V1StatefulSet found =
                    api.apps().readNamespacedStatefulSet(set, namespace).execute();
            return reason(found, Integer.parseInt(name.group(2)));
        } catch (ApiException failure) {
            if (failure.getCode() == NOT_FOUND || failure.getCode() == UNAUTHORIZED) {
                return ShutdownReason.DELETION;
            }
            throw new SearchException(
                    ErrorCode.INTERNAL,
                    "StatefulSet can not be read; the service account needs the verb get for it [" + namespace + "/"
                            + set + "] ["
                            + KubernetesApi.describe(failure) + "]",
                    failure);
        }
    }

    private static ShutdownReason reason(V1StatefulSet set, int ordinal) {
        if (set.getMetadata() != null && set.getMetadata().getDeletionTimestamp() != null) {
            return ShutdownReason.DELETION;
        }
        V1StatefulSetSpec spec = set.getSpec();
        if (spec == null) {
            return ShutdownReason.RESTART;
        }
        int replicas = spec.getReplicas() == null ? 1 : spec.getReplicas();
        int first = spec.getOrdinals() == null || spec.getOrdinals().getStart() == null
                ? 0
                : spec.getOrdinals().getStart();
        return ordinal < first || ordinal >= first + replicas ? ShutdownReason.REMOVAL : ShutdownReason.RESTART;
    }
}
