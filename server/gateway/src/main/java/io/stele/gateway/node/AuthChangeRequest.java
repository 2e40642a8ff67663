package io.stele.gateway.node;

import com.google.protobuf.ByteString;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.PermissionType;

/**
 * A change of users or roles. Fields that the change does not use are empty.
 *
 * @param change the operation
 * @param name the user or role that changes
 * @param role the role that a user is granted or loses
 * @param passwordHash a bcrypt hash
 * @param noPassword whether a new user has no password
 * @param permission the permission type that a role is granted
 * @param key the first key of the permission's range
 * @param rangeEnd the end of that range
 */
public record AuthChangeRequest(
        AuthChange change,
        String name,
        String role,
        String passwordHash,
        boolean noPassword,
        PermissionType permission,
        ByteString key,
        ByteString rangeEnd) {

    public static AuthChangeRequest of(AuthChange change, String name) {
        return of(change, name, "");
    }

    public static AuthChangeRequest of(AuthChange change, String name, String role) {
        return new AuthChangeRequest(
                change, name, role, "", false, PermissionType.NULL_VAL, ByteString.EMPTY, ByteString.EMPTY);
    }

    /** An empty hash means no password. */
    public static AuthChangeRequest password(AuthChange change, String name, String hash) {
        return new AuthChangeRequest(
                change, name, "", hash, hash.isEmpty(), PermissionType.NULL_VAL, ByteString.EMPTY, ByteString.EMPTY);
    }

    public static AuthChangeRequest permission(
            AuthChange change, String role, PermissionType permission, ByteString key, ByteString rangeEnd) {
        return new AuthChangeRequest(change, role, "", "", false, permission, key, rangeEnd);
    }
}
