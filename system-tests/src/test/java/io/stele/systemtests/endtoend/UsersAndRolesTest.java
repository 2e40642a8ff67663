package io.stele.systemtests.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.AuthClient;
import io.stele.client.AuthResult;
import io.stele.client.ClientContext;
import io.stele.client.Permission;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.Stm;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles over the native protocol. */
class UsersAndRolesTest {
    /** etcd takes no password hash for a new user, so the client sets the password in a second change. */
    private static final int CHANGES_TO_ADD_USER = System.getProperty("etcd.program") == null ? 1 : 2;

    @Test
    void shouldChangeAndListUsersAndRoles(@TempDir Path directory) {
        try (EmbeddedStele server = SmallNode.start(directory);
                SteleClient client = server.connect()) {
            AuthClient auth = client.auth();
            auth.addUser("u", "secret").join();
            auth.addUserWithoutPassword("certified").join();
            auth.changePassword("u", "other").join();
            auth.addRole("r").join();
            auth.grantRole("u", "r").join();
            byte[] key = "k".getBytes(UTF_8);
            byte[] end = "l".getBytes(UTF_8);
            auth.grantPermission("r", new Permission(Permission.Type.READWRITE, key, end))
                    .join();
            assertEquals(List.of("certified", "u"), auth.users().join().names());
            assertEquals(List.of("r"), auth.user("u").join().names());
            assertEquals(List.of("r"), auth.roles().join().names());
            Permission permission = auth.role("r").join().permissions().get(0);
            assertEquals(Permission.Type.READWRITE, permission.type());
            assertArrayEquals(key, permission.key());
            assertArrayEquals(end, permission.rangeEnd());
            AuthResult status = auth.status().join();
            assertFalse(status.isEnabled());
            assertEquals(6 + CHANGES_TO_ADD_USER, status.authRevision());
            refused("etcdserver: user name already exists", auth.addUser("u", "x"));
            refused("etcdserver: root user does not exist", auth.enable());
            refused("bcrypt: password length exceeds 72 bytes", auth.addUser("v", "x".repeat(73)));
            auth.revokePermission("r", key, end).join();
            auth.revokeRole("u", "r").join();
            auth.deleteRole("r").join();
            auth.deleteUser("u").join();
            auth.disable().join();
            assertEquals(List.of("certified"), auth.users().join().names());
        }
    }

    @Test
    void shouldKeepTheLeaseOfAKeyThatTheUserOfStmMayOnlyWrite(@TempDir Path directory) {
        try (EmbeddedStele server = SmallNode.start(directory);
                SteleClient client = server.connect()) {
            AuthClient auth = client.auth();
            for (String name : List.of("root", "writer")) {
                auth.addUser(name, "secret").join();
                auth.addRole(name).join();
                auth.grantRole(name, name).join();
            }
            auth.grantPermission(
                            "writer", new Permission(Permission.Type.WRITE, "k".getBytes(UTF_8), "l".getBytes(UTF_8)))
                    .join();
            long lease = client.blocking().grant(600).leaseId();
            auth.enable().join();
            try (SteleClient root = connect(server, "root");
                    SteleClient writer = connect(server, "writer")) {
                for (Stm.Isolation isolation : Stm.Isolation.values()) {
                    assertEquals("done", Stm.run(writer, isolation, 1, stm -> {
                        stm.put("k", isolation.name(), lease);
                        return "done";
                    }));
                    try {
                        Stm.run(writer, isolation, 1, stm -> {
                            stm.put("k", "changed");
                            return "done";
                        });
                        assertNotNull(System.getProperty("etcd.program"), "only an old etcd skips nested permissions");
                    } catch (SteleException e) {
                        assertEquals(SteleException.Status.PERMISSION_DENIED, e.status());
                    }
                    assertEquals(lease, root.blocking().get("k").first().lease());
                }
            }
        }
    }

    private static SteleClient connect(EmbeddedStele server, String user) {
        return SteleClient.connect(new ClientContext()
                .endpoints(server.endpoints())
                .connectTimeout(Duration.ofMinutes(1))
                .credentials(user, "secret"));
    }

    private static void refused(String expected, CompletableFuture<AuthResult> call) {
        CompletionException failure = assertThrows(CompletionException.class, call::join);
        assertEquals(expected, failure.getCause().getMessage());
    }
}
