package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.admin.files.OtherUsers;
import io.stele.admin.files.Owner;
import io.stele.admin.host.HostPorts;
import io.stele.server.logging.LogSetup;
import io.stele.transport.tls.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root works as the service's user, while its inputs and the client's files are closed to that user. */
@Tag("slow")
class ServiceUserCredentialsTest {
    @AfterEach
    void restoreLogLevel() {
        LogSetup.level("info");
    }

    @Test
    void shouldIssueCertificatesAndReplaceTheCa(@TempDir Path services, @TempDir Path roots) throws Exception {
        assumeTrue(OtherUsers.areAvailable(), OtherUsers.REQUIREMENT);
        Files.setAttribute(services, "unix:uid", 54_321);
        // As under sudo in /root: the client's directory belongs to a user who cannot reach it.
        Files.setAttribute(Files.createDirectory(roots.resolve("client")), "unix:uid", 54_322);
        StringBuilder history = new StringBuilder();
        try (ServedHost host = new ServedHost(services, history)) {
            Consumer<String[]> succeeds =
                    command -> assertEquals(0, host.stele(command).exitCode(), history::toString);
            String[] certificate = {"certificate", "root", "--out=" + roots.resolve("client")};
            succeeds.accept(new String[] {
                "init",
                "--address=127.0.0.1",
                "--port=" + HostPorts.free(),
                "--ignore-checks=disk",
                "--set=listen-metrics-urls=",
                "--set=wal-segment-bytes=8388608"
            });
            succeeds.accept(certificate);
            String key = Files.readString(roots.resolve("client/root.key"));
            succeeds.accept(certificate);
            assertEquals(key, Files.readString(roots.resolve("client/root.key")));

            String steps = host.stele("certificate", "root", "--browser", "--out=" + roots.resolve("browser"))
                    .output();
            byte[] served =
                    Pem.certificates(services.resolve("host/member.crt")).get(0).getEncoded();
            String fingerprint = HexFormat.of()
                    .withUpperCase()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(served));
            assertTrue(steps.replace(":", "").contains(fingerprint), steps);
            assertEquals(List.of(roots.resolve("browser/root.p12")), Owner.entries(roots.resolve("browser")));

            succeeds.accept(CompanyCa.create(roots, null).replaceCa());
            succeeds.accept(certificate);
            assertTrue(
                    host.stele("replace-ca", "--finish").output().contains("trust only the new CA"), history::toString);
        }
    }
}
