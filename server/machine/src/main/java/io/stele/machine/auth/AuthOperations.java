package io.stele.machine.auth;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.record.AuthRecord;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.view.AuthChangeView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.agrona.ExpandableArrayBuffer;

/** Executes changes and reads of users and roles, with etcd's order of checks. The caller is already authorized. */
public final class AuthOperations {
    private static final byte[] ROOT = AuthTable.ROOT;
    private static final AuthRecord.Permission EVERYTHING =
            new AuthRecord.Permission((byte) PermissionType.READWRITE.value(), new byte[0], new byte[] {0});
    private static final byte[] NOTHING = {};

    private final AuthTable table;
    private final TokenTable tokens;
    private final KeySpace space;
    private YieldHook yieldHook = YieldHook.NONE;
    private final AuthChangeView change = new AuthChangeView();
    private final AuthReadRequestDecoder read = new AuthReadRequestDecoder();

    private byte[] name;
    private byte[] role;
    private byte[] passwordHash;
    private byte[] key;
    private byte[] rangeEnd;

    public AuthOperations(AuthTable table, TokenTable tokens, KeySpace space) {
        this.table = table;
        this.tokens = tokens;
        this.space = space;
    }

    public void yieldHook(YieldHook value) {
        yieldHook = value;
    }

    /** {@code canEnforce}: whether the cluster's feature level allows enabling authentication. */
    public void change(MessageSequence request, boolean canEnforce, ReplyEncoder reply) {
        decode(request);
        ApiError error = switch (change.change()) {
            case ENABLE -> enable(canEnforce);
            case DISABLE -> disable();
            case USER_ADD -> addUser();
            case USER_DELETE -> deleteUser();
            case USER_PASSWORD -> changePassword();
            case USER_GRANT -> grantRole();
            case USER_REVOKE -> revokeRole();
            case ROLE_ADD -> addRole();
            case ROLE_DELETE -> deleteRole();
            case ROLE_GRANT -> grantPermission();
            case ROLE_REVOKE -> revokePermission();
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
        };
        if (reply == null) {
            return;
        }
        if (error != null) {
            reply.error(error, change.correlationId(), space.revision());
        } else {
            reply.auth(change.correlationId(), space.revision(), table.revision(), table.isEnabled(), 0);
        }
    }

    /** Replaces all users and roles, and ends all logins. False, with no change, if they cannot be stored. */
    public boolean replaceAll(
            Map<byte[], AuthRecord.User> users, Map<byte[], AuthRecord.Role> roles, long revision, boolean isEnabled) {
        ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
        if ((isEnabled && !(users.containsKey(ROOT) && users.get(ROOT).hasRole(ROOT)))
                || users.values().stream().anyMatch(each -> each.encode(scratch) > AuthTable.RECORD_LENGTH_MAX)
                || roles.values().stream().anyMatch(each -> each.encode(scratch) > AuthTable.RECORD_LENGTH_MAX)) {
            return false;
        }
        tokens.removeAll();
        for (byte[] old = table.userAfter(null); old != null; old = table.userAfter(old)) {
            table.removeUser(old);
            yieldHook.run();
        }
        for (byte[] old = table.roleAfter(null); old != null; old = table.roleAfter(old)) {
            table.removeRole(old);
            yieldHook.run();
        }
        users.forEach(table::putUser);
        roles.forEach(table::putRole);
        table.adopt(revision, isEnabled);
        return true;
    }

    private void decode(MessageSequence request) {
        change.wrap(request);
        name = change.name().copy();
        role = change.role().copy();
        passwordHash = change.passwordHash().copy();
        key = change.key().copy();
        rangeEnd = change.rangeEnd().copy();
    }

    private ApiError done() {
        table.commit();
        return null;
    }

    private ApiError enable(boolean canEnforce) {
        AuthRecord.User root = table.user(ROOT);
        if (root == null) {
            return ApiError.ROOT_USER_MISSING;
        }
        if (!root.hasRole(ROOT)) {
            return ApiError.ROOT_ROLE_MISSING;
        }
        if (!canEnforce) {
            return ApiError.AUTH_NOT_ENFORCED;
        }
        if (!table.isEnabled()) {
            table.enable();
        }
        return null;
    }

    private ApiError disable() {
        if (table.isEnabled()) {
            tokens.removeAll();
            table.disable();
        }
        return null;
    }

    /** While authentication is enabled, the root user and its root role cannot be taken away. */
    private boolean isProtected(byte[] userOrRole) {
        return table.isEnabled() && Arrays.equals(userOrRole, ROOT);
    }

    private ApiError deleteUser() {
        if (isProtected(name)) {
            return ApiError.INVALID_AUTH_MANAGEMENT;
        }
        if (!table.removeUser(name)) {
            return ApiError.USER_NOT_FOUND;
        }
        tokens.removeOf(name);
        return done();
    }

    /** Stores a user so that credentials checked before this change are invalid. */
    private boolean putWithNewCredentials(AuthRecord.User user) {
        user.credentialRevision = table.isEnabled() ? table.revision() + 1 : 0;
        return table.putUser(name, user);
    }

    private ApiError addUser() {
        if (table.user(name) != null) {
            return ApiError.USER_EXISTS;
        }
        boolean hasNoPassword = change.flags().noPassword();
        boolean fits =
                putWithNewCredentials(new AuthRecord.User(hasNoPassword, hasNoPassword ? NOTHING : passwordHash));
        return fits ? done() : ApiError.REQUEST_TOO_LARGE;
    }

    private ApiError changePassword() {
        AuthRecord.User user = table.user(name);
        if (user == null) {
            return ApiError.USER_NOT_FOUND;
        }
        if (!user.hasNoPassword) { // as in etcd, such a user stays without one
            user.passwordHash = passwordHash;
        }
        if (!putWithNewCredentials(user)) {
            return ApiError.REQUEST_TOO_LARGE;
        }
        tokens.removeOf(name);
        return done();
    }

    private ApiError grantRole() {
        AuthRecord.User user = table.user(name);
        if (user == null) {
            return ApiError.USER_NOT_FOUND;
        }
        if (!Arrays.equals(role, ROOT) && table.role(role) == null) {
            return ApiError.ROLE_NOT_FOUND;
        }
        if (user.hasRole(role)) {
            return null;
        }
        user.grant(role);
        return table.putUser(name, user) ? done() : ApiError.REQUEST_TOO_LARGE;
    }

    private ApiError revokeRole() {
        if (isProtected(name) && isProtected(role)) {
            return ApiError.INVALID_AUTH_MANAGEMENT;
        }
        AuthRecord.User user = table.user(name);
        if (user == null) {
            return ApiError.USER_NOT_FOUND;
        }
        if (!user.revoke(role)) {
            return ApiError.ROLE_NOT_GRANTED;
        }
        table.putUser(name, user);
        return done();
    }

    private ApiError addRole() {
        if (table.role(name) != null) {
            return ApiError.ROLE_EXISTS;
        }
        table.putRole(name, new AuthRecord.Role());
        return done();
    }

    private ApiError deleteRole() {
        if (isProtected(name)) {
            return ApiError.INVALID_AUTH_MANAGEMENT;
        }
        if (!table.removeRole(name)) {
            return ApiError.ROLE_NOT_FOUND;
        }
        for (byte[] userName = table.userAfter(null); userName != null; userName = table.userAfter(userName)) {
            AuthRecord.User user = table.user(userName);
            if (user.revoke(name)) {
                table.putUser(userName, user);
            }
            yieldHook.run();
        }
        return done();
    }

    private ApiError grantPermission() {
        AuthRecord.Role found = table.role(name);
        if (found == null) {
            return ApiError.ROLE_NOT_FOUND;
        }
        found.grant(new AuthRecord.Permission((byte) change.permission().value(), key, rangeEnd));
        return table.putRole(name, found) ? done() : ApiError.REQUEST_TOO_LARGE;
    }

    private ApiError revokePermission() {
        AuthRecord.Role found = table.role(name);
        if (found == null) {
            return ApiError.ROLE_NOT_FOUND;
        }
        if (!found.revoke(key, rangeEnd)) {
            return ApiError.PERMISSION_NOT_GRANTED;
        }
        table.putRole(name, found);
        return done();
    }

    public void read(MessageSequence request, ReplyEncoder reply) {
        request.decode(read);
        byte[] asked = new byte[read.nameLength()];
        read.getName(asked, 0, asked.length);
        switch (read.question()) {
            case STATUS -> reply.auth(read.correlationId(), space.revision(), table.revision(), table.isEnabled(), 0);
            case USER -> {
                AuthRecord.User user = table.user(asked);
                if (user == null) {
                    fail(ApiError.USER_NOT_FOUND, reply);
                } else {
                    begin(user.roles.size(), reply);
                    user.roles.forEach(reply::authName);
                }
            }
            case USERS -> names(table.userCount(), table::userAfter, reply);
            case ROLE -> readRole(asked, reply);
            case ROLES -> names(table.roleCount(), table::roleAfter, reply);
            case NULL_VAL, SBE_UNKNOWN -> fail(ApiError.UNIMPLEMENTED, reply);
        }
        reply.finish(read.correlationId(), space.revision());
    }

    private void readRole(byte[] asked, ReplyEncoder reply) {
        AuthRecord.Role found = table.role(asked);
        if (found == null) {
            fail(ApiError.ROLE_NOT_FOUND, reply);
            return;
        }
        List<AuthRecord.Permission> permissions = Arrays.equals(asked, ROOT) ? List.of(EVERYTHING) : found.permissions;
        begin(permissions.size(), reply);
        for (AuthRecord.Permission permission : permissions) {
            reply.authPermission(permission.type(), permission.key(), permission.rangeEnd());
        }
    }

    private void names(int count, UnaryOperator<byte[]> next, ReplyEncoder reply) {
        begin(count, reply);
        for (byte[] each = next.apply(null); each != null && !reply.isAbandoned(); each = next.apply(each)) {
            reply.authName(each);
        }
    }

    private void begin(int itemCount, ReplyEncoder reply) {
        reply.auth(read.correlationId(), space.revision(), table.revision(), table.isEnabled(), itemCount);
    }

    private void fail(ApiError error, ReplyEncoder reply) {
        reply.error(error, read.correlationId(), space.revision());
    }
}
