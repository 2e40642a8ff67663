package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.settings.AuthConfig;
import io.stele.settings.ConfigException;
import io.stele.transport.server.port.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The format, the permissions and the rotation of the audit log. */
class AuditLogTest {
    @TempDir
    Path directory;

    @Test
    void shouldKeepAClientsTextOnOneBoundedLine() throws IOException {
        Path file = directory.resolve("audit");
        DirectBuffer put = AuthRequests.of(Request.put("\"\n" + "k".repeat(5000), "value"));
        try (AuditLog log = new AuditLog(AuthConfig.DEFAULT.withAuditLog(file), "m", () -> 0)) {
            log.record(
                    "denied",
                    Caller.ANONYMOUS.withToken("token"),
                    "u",
                    AuditDetails.of(RequestType.PUT, put, 0, put.capacity()),
                    "no");
        }
        String expected = "{'time':'1970-01-01T00:00:00Z','member':'m','event':'denied','user':'u','request':'put',"
                + "'key':'\\'\\n" + "k".repeat(254) + "...','result':'no'}";
        assertEquals(List.of(expected.replace("'", "\"")), Files.readAllLines(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void shouldKeepFiveOldFiles() throws IOException {
        AuditFile file = new AuditFile(directory.resolve("audit"), 1);
        for (int i = 0; i < 9; i++) {
            file.append(Integer.toString(i).getBytes(UTF_8));
        }
        assertEquals("8", Files.readString(directory.resolve("audit")));
        assertEquals("3", Files.readString(directory.resolve("audit.5")));
        assertFalse(Files.exists(directory.resolve("audit.6")));
    }

    @Test
    void shouldRefuseToStartWithoutAWritableFile() {
        assertThrows(
                ConfigException.class, () -> new AuditLog(AuthConfig.DEFAULT.withAuditLog(directory), "m", () -> 0));
    }
}
