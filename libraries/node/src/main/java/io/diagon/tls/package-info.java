/** TLS for all three services: certificates that reload, and the roles that they give to nodes. */
@NullMarked
package io.diagon.tls;

import org.jspecify.annotations.NullMarked;
