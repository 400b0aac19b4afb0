/**
 * Logins by password, API token, JSON Web Token, SAML and client certificate, and OpenSearch's {@code
 * _plugins/_security} API. They exist only with security.
 */
@NullMarked
package io.diagon.coordinator.api.security;

import org.jspecify.annotations.NullMarked;
