package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonParser;
import io.stele.gateway.SecuredNode.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log tells administrators from clients that only tried, and names what was denied. */
class AuditTest {
    @Test
    void shouldAttributeInvalidRequestsAndNameTheDeniedKey(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("audit");
        try (SecuredNode secured = new SecuredNode(directory, "--audit-log-file=" + file)) {
            for (Role role : List.of(Role.ANONYMOUS, Role.WRITER, Role.ROOT)) {
                assertFalse(secured.calls
                        .grpc(secured.token(role), "Downgrade", "action:ENABLE version:'1.0'")
                        .isOk());
                assertFalse(secured.calls
                        .grpc(secured.token(role), "RoleAdd", "name:''")
                        .isOk());
            }
            String txn = "compare{key:'k/a'} failure{request_txn{success{request_put{key:'secret' value:'hidden'}}}}";
            for (Role role : List.of(Role.ANONYMOUS, Role.WRITER)) {
                assertFalse(secured.calls.grpc(secured.token(role), "Txn", txn).isOk());
            }
        }
        List<String> lines = Files.readAllLines(file);
        List<String> last = lines.subList(lines.size() - 8, lines.size()).stream()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(line -> Stream.of("event", "user", "key")
                        .filter(line::has)
                        .map(name -> line.get(name).getAsString())
                        .collect(Collectors.joining(" "))
                        .strip())
                .toList();
        assertEquals(
                List.of(
                        "denied",
                        "denied",
                        "denied writer",
                        "denied writer",
                        "admin root",
                        "admin root",
                        "denied k/a",
                        "denied writer secret"),
                last);
        assertFalse(lines.toString().contains("hidden"));
    }
}
