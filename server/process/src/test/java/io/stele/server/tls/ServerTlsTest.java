package io.stele.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.server.config.ServerOptions;
import io.stele.settings.ServerConfig;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateExpiry;
import io.stele.transport.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ServerTlsTest {
    @TempDir
    Path directory;

    private ServerConfig config(String flags) {
        List<String> args = new ArrayList<>(List.of(flags.split(" ", -1)));
        args.add("--data-dir=" + directory);
        return CommandLine.populateCommand(new ServerOptions(), args.toArray(String[]::new))
                .toConfig();
    }

    private List<CertificateExpiry> autoTls(String host) {
        try (ServerTls tls =
                ServerTls.open(config("--auto-tls --peer-auto-tls --listen-client-urls=https://" + host + ":0"))) {
            return tls.expiries();
        }
    }

    /** Finding TOB-016 of etcd's security audit. */
    @Test
    void shouldWarnOnceAboutPlaintextBeyondLoopback() {
        assertEquals(List.of(), TlsWarnings.of(config("--listen-client-urls=http://127.0.0.1:1,unix://s")));
        assertEquals(List.of(), TlsWarnings.of(config("--listen-client-urls=https://0.0.0.0:1 --auto-tls")));
        List<String> warnings =
                TlsWarnings.of(config("--listen-client-urls=http://0.0.0.0:1 --listen-peer-urls=http://0.0.0.0:2"));
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("[http://0.0.0.0:1, http://0.0.0.0:2]"));
        assertTrue(TlsWarnings.of(config("--trusted-ca-file=ca")).get(0).startsWith("certificates are not checked"));
    }

    @Test
    void shouldWarnWhenAClientCertificateWouldPassAsAPeer() {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        String flags =
                "--listen-client-urls=https://127.0.0.1:1 --auto-tls --listen-peer-urls=https://127.0.0.1:2 --peer-auto-tls --peer-trusted-ca-file="
                        + ca.certFile() + " --trusted-ca-file=";
        Map<String, Boolean> warns = Map.of(
                ca.certFile().toString(),
                true,
                ca.intermediate("clients").certFile().toString(),
                true,
                ca.certFile() + " --peer-cert-allowed-cn=member,root",
                true,
                ca.certFile() + " --peer-cert-allowed-cn=member",
                false,
                CertificateAuthority.create(directory.resolve("other"), "ca")
                        .certFile()
                        .toString(),
                false);
        warns.forEach((rest, expected) -> assertEquals(
                expected, TlsWarnings.of(config(flags + rest)).toString().contains("accepted as a member's"), rest));
    }

    @Test
    void shouldKeepAGeneratedCertificateUntilItNoLongerFits() throws IOException {
        List<CertificateExpiry> first = autoTls("127.0.0.1");
        assertEquals(
                List.of("server", "peer-server"),
                first.stream().map(CertificateExpiry::use).toList());
        assertEquals(first, autoTls("127.0.0.1"));
        List<CertificateExpiry> moved = autoTls("localhost");
        assertNotEquals(first.get(0), moved.get(0));
        CertificateFiles files =
                new CertificateFiles(Path.of(moved.get(0).file()), directory.resolve("fixtures/client/key.pem"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(files.keyFile())));
        Files.writeString(files.keyFile(), "torn");
        assertNotEquals(moved, autoTls("localhost"));
        CertificateAuthority.selfSign(files, "", Instant.EPOCH, List.of("localhost"));
        assertTrue(autoTls("localhost").get(0).notAfter().isAfter(Instant.now()));
    }
}
