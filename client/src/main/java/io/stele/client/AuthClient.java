package io.stele.client;

import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Logins;
import io.stele.protocol.PasswordHash;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.PermissionType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, roles and permissions. With authentication enabled, changes require the {@code root} role.
 *
 * <p>{@link #addUser} and {@link #changePassword} hash the password with bcrypt on the calling thread and send only the
 * hash.
 */
public final class AuthClient {

    private final ClientCore client;
    private final CallOptions callOptions;

    AuthClient(ClientCore client) {
        this(client, CallOptions.DEFAULT);
    }

    private AuthClient(ClientCore client, CallOptions callOptions) {
        this.client = client;
        this.callOptions = callOptions;
    }

    /** Returns a client whose calls have this timeout. See {@link KvClient#withTimeout}. */
    public AuthClient withTimeout(Duration timeout) {
        return new AuthClient(client, callOptions.withTimeout(timeout));
    }

    /** Returns whether authentication is enabled, and the auth revision. */
    public CompletableFuture<AuthResult> status() {
        return ask(AuthQuestion.STATUS, "");
    }

    /** Checks a password and returns a token for {@link ClientContext#token}. This client's user does not change. */
    public CompletableFuture<String> authenticate(String user, String password) {
        return client.start(Logins.login(client, user, password), callOptions);
    }

    /** Enables authentication. The user {@code root} must exist and have the role {@code root}. */
    public CompletableFuture<AuthResult> enable() {
        return change(AuthChange.ENABLE, "", "");
    }

    /** Turns authentication off, so that every client may do everything. Users and roles stay. */
    public CompletableFuture<AuthResult> disable() {
        return change(AuthChange.DISABLE, "", "");
    }

    /** Creates a user without roles. Fails if the name is taken. */
    public CompletableFuture<AuthResult> addUser(String name, String password) {
        return withPassword(AuthChange.USER_ADD, name, password);
    }

    /** Creates a user that cannot log in with a password, such as one that a client certificate identifies. */
    public CompletableFuture<AuthResult> addUserWithoutPassword(String name) {
        return change(client.writer().authChange(AuthChange.USER_ADD, name, "", "", true));
    }

    /** Replaces the password that the user's later logins need. */
    public CompletableFuture<AuthResult> changePassword(String name, String password) {
        return withPassword(AuthChange.USER_PASSWORD, name, password);
    }

    /** Deletes the user. The user {@code root} cannot be deleted while authentication is enabled. */
    public CompletableFuture<AuthResult> deleteUser(String name) {
        return change(AuthChange.USER_DELETE, name, "");
    }

    /** Gives the user all permissions of an existing role. */
    public CompletableFuture<AuthResult> grantRole(String user, String role) {
        return change(AuthChange.USER_GRANT, user, role);
    }

    /** Takes the role from the user. Fails if the user does not have it. */
    public CompletableFuture<AuthResult> revokeRole(String user, String role) {
        return change(AuthChange.USER_REVOKE, user, role);
    }

    /** Returns the user's roles in {@link AuthResult#names}. */
    public CompletableFuture<AuthResult> user(String name) {
        return ask(AuthQuestion.USER, name);
    }

    /** Returns the names of all users in {@link AuthResult#names}. */
    public CompletableFuture<AuthResult> users() {
        return ask(AuthQuestion.USERS, "");
    }

    /** Creates a role without permissions. Fails if the name is taken. */
    public CompletableFuture<AuthResult> addRole(String name) {
        return change(AuthChange.ROLE_ADD, name, "");
    }

    /** Deletes the role, and takes it from all users. */
    public CompletableFuture<AuthResult> deleteRole(String name) {
        return change(AuthChange.ROLE_DELETE, name, "");
    }

    /** Returns the role's permissions. */
    public CompletableFuture<AuthResult> role(String name) {
        return ask(AuthQuestion.ROLE, name);
    }

    /** Returns the names of all roles in {@link AuthResult#names}. */
    public CompletableFuture<AuthResult> roles() {
        return ask(AuthQuestion.ROLES, "");
    }

    /** Lets the role's users read or write a range. Replaces the role's permission for exactly that range. */
    public CompletableFuture<AuthResult> grantPermission(String role, Permission permission) {
        PermissionType type = switch (permission.type()) {
            case READ -> PermissionType.READ;
            case WRITE -> PermissionType.WRITE;
            case READWRITE -> PermissionType.READWRITE;
        };
        return change(client.writer()
                .permissionChange(AuthChange.ROLE_GRANT, role, type, permission.key(), permission.rangeEnd()));
    }

    /** Like {@link #revokePermission(String, byte[], byte[])}, for UTF-8 keys. */
    public CompletableFuture<AuthResult> revokePermission(String role, String key, String rangeEnd) {
        return revokePermission(role, Bytes.of(key).array(), Bytes.of(rangeEnd).array());
    }

    /** Revokes the permission that was granted for exactly this range. */
    public CompletableFuture<AuthResult> revokePermission(String role, byte[] key, byte[] rangeEnd) {
        return change(
                client.writer().permissionChange(AuthChange.ROLE_REVOKE, role, PermissionType.NULL_VAL, key, rangeEnd));
    }

    private CompletableFuture<AuthResult> withPassword(AuthChange change, String name, String password) {
        if (PasswordHash.isTooLong(password)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(PasswordHash.TOO_LONG));
        }
        String hash = PasswordHash.of(password, PasswordHash.COST_DEFAULT);
        return change(client.writer().authChange(change, name, "", hash, false));
    }

    private CompletableFuture<AuthResult> change(AuthChange change, String name, String role) {
        return change(client.writer().authChange(change, name, role, "", false));
    }

    private CompletableFuture<AuthResult> change(byte[] request) {
        return start(request, true);
    }

    private CompletableFuture<AuthResult> ask(AuthQuestion question, String name) {
        return start(client.writer().authRead(question, name), false);
    }

    private CompletableFuture<AuthResult> start(byte[] request, boolean isWrite) {
        return client.start(Call.of(client, request, isWrite, ReplyReader::auth), callOptions);
    }
}
