package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** A node with authentication enabled and one user of each {@link Role}. Permissions cover "k/" and the v2 keys. */
final class SecuredNode implements AutoCloseable {
    /** Each may do all that the previous one may. */
    enum Role {
        ANONYMOUS,
        NO_ROLE,
        READER,
        WRITER,
        ROOT;

        String user() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static final String PASSWORD = "pass:word";

    final TestNode node;
    final V3Calls calls;

    private final AuthGrpc.AuthBlockingStub auth;
    private final Map<Role, String> tokens = new EnumMap<>(Role.class);

    SecuredNode(Path directory, String... flags) {
        node = new TestNode(
                directory,
                Stream.concat(Stream.of("--bcrypt-cost=4", "--enable-v2"), Stream.of(flags))
                        .toArray(String[]::new));
        calls = new V3Calls(node);
        auth = AuthGrpc.newBlockingStub(node.channel());
        addUser("no_role");
        addUser("reader", "READ");
        addUser("writer", "READWRITE");
        addUser("root");
        enable();
    }

    /** Adds a user and, unless it is no_role, a role of the same name. */
    void addUser(String name, String... permissions) {
        asRoot("UserAdd", "name:'" + name + "' password:'" + PASSWORD + "'");
        if (!name.equals(Role.NO_ROLE.user())) {
            asRoot("RoleAdd", "name:'" + name + "'");
            asRoot("UserGrantRole", "user:'" + name + "' role:'" + name + "'");
        }
        for (String permission : permissions) {
            for (String range : List.of("key:'k/' range_end:'k0'", "key:'\\0v2' range_end:'\\0v3'")) {
                asRoot("RoleGrantPermission", "name:'" + name + "' perm{permType:" + permission + " " + range + "}");
            }
        }
    }

    void enable() {
        tokens.clear();
        asRoot("AuthEnable", "");
        EnumSet.range(Role.NO_ROLE, Role.ROOT).forEach(role -> tokens.put(role, login(role.user())));
    }

    String login(String user) {
        return auth.authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(PASSWORD)
                        .build())
                .getToken();
    }

    String token(Role role) {
        return tokens.getOrDefault(role, "");
    }

    void asRoot(String method, String request) {
        assertEquals(Status.OK, calls.grpc(token(Role.ROOT), method, request), method);
    }

    static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ':' + password).getBytes(UTF_8));
    }

    /** Consecutive requests to a port share one connection. */
    HttpResponse<String> http(int port, String method, String path, String authorization)
            throws IOException, InterruptedException {
        return node.send(TestNode.request(port, method, path, "").header("Authorization", authorization));
    }

    @Override
    public void close() {
        node.close();
    }
}
