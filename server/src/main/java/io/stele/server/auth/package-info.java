/** Authentication on the node: password checks, tokens and the audit log. */
package io.stele.server.auth;
