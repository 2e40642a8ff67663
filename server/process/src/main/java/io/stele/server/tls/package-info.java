/** A member's TLS contexts, generated certificates and warnings. */
package io.stele.server.tls;
