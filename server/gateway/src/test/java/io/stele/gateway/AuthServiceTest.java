package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.stele.gateway.authpb.Permission;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleGetRequest;
import io.stele.gateway.etcdserverpb.AuthRoleListRequest;
import io.stele.gateway.etcdserverpb.AuthStatusRequest;
import io.stele.gateway.etcdserverpb.AuthStatusResponse;
import io.stele.gateway.etcdserverpb.AuthUserGetRequest;
import io.stele.gateway.etcdserverpb.AuthUserListRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles over gRPC, with etcd's texts and codes. */
class AuthServiceTest {
    private static final String PRECONDITION = "FAILED_PRECONDITION: etcdserver: ";
    private static final String INVALID = "INVALID_ARGUMENT: etcdserver: ";

    @TempDir
    private Path directory;

    @AutoClose
    private TestNode node;

    private AuthGrpc.AuthBlockingStub auth;

    @BeforeEach
    void start() {
        node = new TestNode(directory, "--bcrypt-cost", "4");
        auth = AuthGrpc.newBlockingStub(node.channel());
    }

    @Test
    void shouldManageUsers() {
        addUser("b", "secret");
        addUser("a", "");
        assertRefused(INVALID + "user name is empty", () -> call("UserAdd", ""));
        assertRefused(PRECONDITION + "user name already exists", () -> addUser("a", "x"));
        assertEquals(List.of("a", "b"), users());
        assertEquals(List.of(), rolesOf("a"));
        assertRefused(PRECONDITION + "user name not found", () -> rolesOf("nobody"));
        changePassword("a", "new");
        assertRefused(PRECONDITION + "user name not found", () -> changePassword("nobody", "x"));
        assertRefused("UNKNOWN: bcrypt: password length exceeds 72 bytes", () -> changePassword("a", "x".repeat(73)));
        deleteUser("b");
        assertRefused(PRECONDITION + "user name not found", () -> deleteUser("b"));
        assertEquals(List.of("a"), users());
    }

    @Test
    void shouldGrantAndRevokeRoles() {
        addUser("u", "p");
        addRole("r2");
        addRole("r1");
        assertRefused(INVALID + "role name is empty", () -> addRole(""));
        assertRefused(PRECONDITION + "role name already exists", () -> addRole("r1"));
        assertRefused(PRECONDITION + "user name not found", () -> grant("nobody", "r1"));
        assertRefused(PRECONDITION + "role name not found", () -> grant("u", "nothing"));
        grant("u", "r2");
        grant("u", "r1");
        grant("u", "root"); // this role need not exist
        long before = status().getAuthRevision();
        grant("u", "r1");
        assertEquals(before, status().getAuthRevision(), "what is granted already is no change");
        assertEquals(List.of("r1", "r2", "root"), rolesOf("u"));
        revoke("u", "r2");
        assertRefused(PRECONDITION + "role is not granted to the user", () -> revoke("u", "r2"));
        assertRefused(PRECONDITION + "user name not found", () -> revoke("nobody", "r2"));
        deleteRole("r1");
        assertEquals(List.of("root"), rolesOf("u"), "who had the deleted role has it no more");
        assertRefused(PRECONDITION + "role name not found", () -> deleteRole("r1"));
        assertEquals(List.of("r2"), roles());
    }

    @Test
    void shouldManageRolePermissions() {
        addRole("r");
        grantPermission("r", Permission.Type.WRITE, "b", "c");
        grantPermission("r", Permission.Type.READ, "b", "");
        grantPermission("r", Permission.Type.READ, "a", "\0");
        grantPermission("r", Permission.Type.READWRITE, "b", "c");
        assertEquals(List.of("READ a-\0", "READ b-", "READWRITE b-c"), permissions("r"));
        assertRefused(PRECONDITION + "role name not found", () -> permissions("nothing"));
        assertRefused(PRECONDITION + "role name not found", () -> grantPermission("x", Permission.Type.READ, "a", ""));
        assertRefused(INVALID + "invalid auth management", () -> grantPermission("r", Permission.Type.READ, "", "b"));
        assertRefused(INVALID + "invalid auth management", () -> grantPermission("r", Permission.Type.READ, "b", "b"));
        assertRefused(INVALID + "permission not given", () -> call("RoleGrantPermission", "name: 'r'"));
        revokePermission("r", "b", "c");
        assertRefused(PRECONDITION + "permission is not granted to the role", () -> revokePermission("r", "b", "c"));
        assertRefused(PRECONDITION + "permission is not granted to the role", () -> revokePermission("r", "a", ""));
        assertRefused(PRECONDITION + "role name not found", () -> revokePermission("nothing", "a", ""));
        assertEquals(List.of("READ a-\0", "READ b-"), permissions("r"));
        addRole("root");
        assertEquals(List.of("READWRITE -\0"), permissions("root"));
    }

    @Test
    void shouldNeedRootToEnableAuthAndAuthToLogIn() {
        assertEquals(1, status().getAuthRevision());
        assertRefused(PRECONDITION + "root user does not exist", () -> call("AuthEnable", ""));
        addUser("root", "p");
        assertRefused(PRECONDITION + "root user does not have root role", () -> call("AuthEnable", ""));
        grant("root", "root");

        assertFalse(status().getEnabled());
        assertEquals(3, status().getAuthRevision());
        assertRefused(
                PRECONDITION + "authentication is not enabled",
                () -> call("Authenticate", "name: 'root' password: 'p'"));
        call("AuthDisable", "");
        deleteUser("root");
    }

    @Test
    @Tag("slow")
    void shouldPersistUsersAndRolesWithoutPlaintextPasswords() throws IOException {
        addUser("u", "correct horse battery");
        call("UserAdd", "name: 'cert' options {no_password: true}");
        changePassword("u", "staple is another word");
        addRole("r");
        grantPermission("r", Permission.Type.READ, "k", "");
        grant("u", "r");
        long revision = status().getAuthRevision();
        node.close();
        assertFalse(isOnDisk("correct horse") || isOnDisk("staple is"));
        start();
        assertEquals(List.of("cert", "u"), users());
        assertEquals(List.of("r"), rolesOf("u"));
        assertEquals(List.of("READ k-"), permissions("r"));
        assertEquals(revision, status().getAuthRevision());
    }

    @Test
    void shouldAcceptAHashInPlaceOfANewPassword() throws IOException {
        addUser("u", "x");
        String hash = Base64.getEncoder().encodeToString("made elsewhere".getBytes(StandardCharsets.US_ASCII));
        call("UserChangePassword", "name: 'u' hashedPassword: '%s'", hash);
        node.close();
        assertTrue(isOnDisk("made elsewhere"));
        start();
    }

    private boolean isOnDisk(String text) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Sends a request that is given in protobuf's text format. */
    @FormatMethod
    private void call(String method, @FormatString String format, Object... values) {
        Message request = V3Calls.request(method, String.format(Locale.ROOT, format, values));
        ClientCalls.blockingUnaryCall(auth.getChannel(), V3Calls.METHODS.get(method), CallOptions.DEFAULT, request);
    }

    private void addUser(String name, String password) {
        call("UserAdd", "name: '%s' password: '%s'", name, password);
    }

    private void changePassword(String name, String password) {
        call("UserChangePassword", "name: '%s' password: '%s'", name, password);
    }

    private void deleteUser(String name) {
        call("UserDelete", "name: '%s'", name);
    }

    private List<String> users() {
        return List.copyOf(
                auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList());
    }

    private List<String> rolesOf(String user) {
        return List.copyOf(
                auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build())
                        .getRolesList());
    }

    private void grant(String user, String role) {
        call("UserGrantRole", "user: '%s' role: '%s'", user, role);
    }

    private void revoke(String user, String role) {
        call("UserRevokeRole", "name: '%s' role: '%s'", user, role);
    }

    private void addRole(String name) {
        call("RoleAdd", "name: '%s'", name);
    }

    private void deleteRole(String name) {
        call("RoleDelete", "role: '%s'", name);
    }

    private List<String> roles() {
        return List.copyOf(
                auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList());
    }

    private void grantPermission(String role, Permission.Type type, String key, String end) {
        call("RoleGrantPermission", "name: '%s' perm {permType: %s key: '%s' range_end: '%s'}", role, type, key, end);
    }

    private void revokePermission(String role, String key, String end) {
        call("RoleRevokePermission", "role: '%s' key: '%s' range_end: '%s'", role, key, end);
    }

    private List<String> permissions(String role) {
        return auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()).getPermList().stream()
                .map(each -> each.getPermType() + " " + each.getKey().toStringUtf8() + "-"
                        + each.getRangeEnd().toStringUtf8())
                .toList();
    }

    private AuthStatusResponse status() {
        return auth.authStatus(AuthStatusRequest.getDefaultInstance());
    }
}
