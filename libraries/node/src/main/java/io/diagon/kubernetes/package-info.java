/**
 * Kubernetes support for all services: a client of the Kubernetes API, and dynamic settings from a ConfigMap.
 *
 * <p>Spring Cloud Kubernetes is used only as a library. This package is active only if
 * {@code spring.main.cloud-platform} is {@code kubernetes}.
 */
@NullMarked
package io.diagon.kubernetes;

import org.jspecify.annotations.NullMarked;
