/** Reads the labels of the pod and the replica count of its StatefulSet from the Kubernetes API. */
@NullMarked
package io.diagon.datanode.lifecycle.kubernetes;

import org.jspecify.annotations.NullMarked;
