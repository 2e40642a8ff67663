package io.stele.client;

import java.util.List;

/**
 * The result of an {@link AuthClient} call.
 *
 * @param authRevision starts at 1 and increases with each change of users or roles
 * @param isEnabled whether authentication is enabled
 * @param names the requested users, roles, or roles of a user
 * @param permissions the permissions of the requested role
 */
public record AuthResult(
        Header header, long authRevision, boolean isEnabled, List<String> names, List<Permission> permissions) {}
