package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.stele.gateway.SecuredNode.Role;
import io.stele.transport.tls.CertificateAuthority;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JWTs from login to request, over gRPC and JSON. */
final class JwtTest {
    private static final String KEY = "key:'k/a'";

    @Test
    void shouldAuthorizeByASignedTokenAndRejectAnAlteredOrOutdatedOne(@TempDir Path directory) throws Exception {
        Path key = CertificateAuthority.create(directory, "ca").issue("jwt").keyFile();
        try (SecuredNode secured = new SecuredNode(directory, "--auth-token=jwt,sign-method=ES256,priv-key=" + key)) {
            String writer = secured.token(Role.WRITER);
            String reader = secured.token(Role.READER);
            assertEquals(3, writer.split("\\.", -1).length, "a JWT has three parts");
            String forged = writer.substring(0, writer.lastIndexOf('.')) + reader.substring(reader.lastIndexOf('.'));

            assertEquals(Status.Code.OK, secured.calls.grpc(writer, "Put", KEY).getCode());
            assertEquals(
                    Status.Code.PERMISSION_DENIED,
                    secured.calls.grpc(reader, "Put", KEY).getCode());
            assertEquals(
                    Status.Code.UNAUTHENTICATED,
                    secured.calls.grpc(forged, "Put", KEY).getCode());

            int port = secured.node.port();
            assertEquals(
                    200, secured.http(port, "POST", "/v3/lease/leases", writer).statusCode());
            assertEquals(
                    401, secured.http(port, "POST", "/v3/lease/leases", forged).statusCode());

            var signOut = secured.http(port, "DELETE", "/ui/session", writer);
            assertEquals(400, signOut.statusCode());
            assertTrue(signOut.body().contains("a JWT cannot be revoked"), signOut.body());

            secured.asRoot("RoleAdd", "name:'another'");
            assertEquals(
                    "etcdserver: revision of auth store is old",
                    secured.calls.grpc(writer, "Put", KEY).getDescription());
            assertEquals(
                    Status.Code.OK,
                    secured.calls.grpc(secured.login("writer"), "Put", KEY).getCode());
        }
    }
}
