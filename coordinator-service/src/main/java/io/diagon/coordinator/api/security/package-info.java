/**
 * Logins by password, API token and JSON Web Token, and OpenSearch's {@code _plugins/_security} API. They exist only
 * with security.
 */
@NullMarked
package io.diagon.coordinator.api.security;

import org.jspecify.annotations.NullMarked;
