/** Replicated users, roles and tokens, and the authorization of requests. */
package io.stele.machine.auth;
