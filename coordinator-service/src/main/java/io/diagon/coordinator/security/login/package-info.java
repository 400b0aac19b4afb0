/** Authentication by password, API token and JSON Web Token. */
@NullMarked
package io.diagon.coordinator.security.login;

import org.jspecify.annotations.NullMarked;
